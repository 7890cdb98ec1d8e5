using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Limits what one plan spends on searches that find no target. Such a search runs the deciders on every worker, and
/// in a large cluster the searches for thousands of shards can all fail in the same way.
/// </summary>
internal sealed class TargetSearchLimiter(MovePlanning planning)
{
    private const int RejectionsBeforeSampling = 30_000;
    private const int SampleSize = 4;

    // How often the searches of this plan have rejected a worker, up to RejectionsBeforeSampling.
    private int rejectionCount;

    /// <summary>
    /// Whether to search all workers. After many rejections, a small sample must first show an acceptable worker.
    /// </summary>
    public bool IsWorthSearching(Shard shard, Topology eligibleWorkers, Func<Candidate, bool> isAcceptable) =>
        rejectionCount < RejectionsBeforeSampling || AcceptsAnySampledWorker(shard, eligibleWorkers, isAcceptable);

    /// <summary>
    /// Asks the predicate about a worker in a full search. The question counts as a step of the plan's budget, and a no
    /// also counts as a rejection.
    /// </summary>
    public bool AskAndCountWork(Candidate candidate, Func<Candidate, bool> isAcceptable)
    {
        planning.Budget.CountStep();
        var isAccepted = isAcceptable(candidate);
        if (!isAccepted && rejectionCount < RejectionsBeforeSampling)
        {
            rejectionCount++;
        }

        return isAccepted;
    }

    // Rejections need no counting here, because their count has already reached its maximum.
    private bool AcceptsAnySampledWorker(Shard shard, Topology eligibleWorkers, Func<Candidate, bool> isAcceptable)
    {
        // The sample changes with the clock, so if this plan misses a target, a later plan will find it.
        var clockSeconds = (ulong)(planning.Snapshot.ClockUnixMs / 1000);
        var sampleStart = (shard.Id + clockSeconds) * SampleSize;
        for (var i = 0u; i < Math.Min(SampleSize, eligibleWorkers.Count); i++)
        {
            planning.Budget.CountStep();
            var position = (int)((sampleStart + i) % (ulong)eligibleWorkers.Count);
            var candidate = planning.GetPool(shard).Find(eligibleWorkers.Workers[position].Id)!;
            if (isAcceptable(candidate))
            {
                return true;
            }
        }

        return false;
    }
}
