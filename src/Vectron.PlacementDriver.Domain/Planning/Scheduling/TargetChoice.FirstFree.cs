using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// The choice below the feature level <c>RepairsFirst</c>: the best worker that is free to start a move. If that worker
/// is not reliable, a reliable one is preferred, unless it has more of the shard's replicas in its zone or rack.
/// </summary>
/// <remarks>
/// A worker is not reliable if it recently failed to start a shard, if a stalled move waits for it, or if its location
/// or size has just changed.
/// </remarks>
internal sealed partial class TargetChoice
{
    private Candidate? ChooseFirstFree()
    {
        var target = FindFreeAndUpdateThrottled(filter: _ => true);
        if (target is null || IsReliable(target))
        {
            return target;
        }

        var neighbours = CountNeighbours(target);
        var reliable =
            FindFreeAndUpdateThrottled(other => IsReliable(other) && HasAtMostNeighbours(other, neighbours));
        if (reliable is not null)
        {
            return reliable;
        }

        // IsThrottled comes from the second search: a reliable worker is only busy, so the move waits for it.
        return IsThrottled ? null : target;
    }

    private Candidate? FindFreeAndUpdateThrottled(Func<Candidate, bool> filter)
    {
        IsThrottled = false;
        return Find(candidate =>
        {
            if (!filter(candidate))
            {
                return false;
            }

            var verdict = Evaluate(candidate);
            if (verdict == Verdict.Throttle)
            {
                IsThrottled = true;
            }

            return verdict == Verdict.Yes;
        });
    }
}
