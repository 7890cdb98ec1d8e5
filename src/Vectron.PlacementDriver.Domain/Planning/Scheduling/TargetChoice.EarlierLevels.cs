using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// The choice below the feature level <c>RepairsFirst</c>: the best worker that is free to start a move. If that worker
/// is not reliable, the move goes to a reliable worker or waits for one, unless all of those have more
/// <em>neighbours</em>: replicas of the shard in their zone or rack.
/// </summary>
/// <remarks>
/// A worker is not reliable if it recently failed to start a shard, if a stalled move waits for it, or if its location
/// or size has just changed.
/// </remarks>
internal sealed partial class TargetChoice
{
    private MoveSearchResult ChooseAtEarlierLevels()
    {
        var anyWorker = FindFirstFree(filter: _ => true);
        if (anyWorker.Move is not { } move || IsReliable(move.Target))
        {
            return anyWorker;
        }

        var neighbours = CountSettledNeighbours(move.Target);
        var reliableWorker = FindFirstFree(other => IsReliable(other) && HasAtMostNeighbours(other, neighbours));
        return reliableWorker.IsNone ? anyWorker : reliableWorker;
    }

    // Finds the best free worker that passes the filter. The result is throttled if there are only busy ones.
    private MoveSearchResult FindFirstFree(Func<Candidate, bool> filter)
    {
        var isAnyBusy = false;
        var free = Find(candidate =>
        {
            if (!filter(candidate))
            {
                return false;
            }

            var verdict = EvaluateAndNoteChangedWorker(candidate);
            isAnyBusy |= verdict == Verdict.Throttle;
            return verdict == Verdict.Yes;
        });
        if (free is not null)
        {
            return MoveSearchResult.Found(shard, free);
        }

        return isAnyBusy ? MoveSearchResult.Throttled : MoveSearchResult.None;
    }
}
