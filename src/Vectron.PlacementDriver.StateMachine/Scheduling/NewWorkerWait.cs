using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Scheduling;

/// <summary>
/// Makes automatic balancing wait before it moves a shard to a worker that has just joined, if that new worker is the
/// shard's last spare worker. The operator may have added it to replace an old worker. If balancing used the new worker
/// first, the drain of the old worker would have no target.
/// </summary>
internal static class NewWorkerWait
{
    /// <summary>The default of <see cref="Settings.ClusterSettings.NewcomerWaitMs"/>.</summary>
    public const long DefaultMs = 3_600_000;

    /// <summary>When a worker stops being new, by the cluster clock; 0 if it is not new.</summary>
    public static long GetEndUnixMs(IPlacementState state, Worker worker)
    {
        if (worker.JoinedUnixMs is not { } joinedUnixMs)
        {
            return 0;
        }

        var waitMs = state.Settings.NewcomerWaitMs ?? DefaultMs;
        var endUnixMs = joinedUnixMs + waitMs;
        return endUnixMs > state.ClockUnixMs ? endUnixMs : 0;
    }

    /// <summary>Whether automatic balancing must wait before it moves a shard to a worker.</summary>
    public static bool DelaysMove(IPlacementState state, MatchingWorkers workers, Shard shard, Worker target)
    {
        if (!IsNew(state, target))
        {
            return false;
        }

        var wouldUseLastSpareWorker = !workers.HasSpareWorkerAfterMove(shard);
        return wouldUseLastSpareWorker;
    }

    /// <summary>Returns a state in which balancing waits for no new worker.</summary>
    public static PlacementSnapshot Ignore(PlacementSnapshot snapshot) => snapshot with { Settings = snapshot.Settings with { NewcomerWaitMs = 0 } };

    /// <summary>Ends the wait for all workers that are new now, so that balancing may use them at once.</summary>
    public static void End(PlacementDraft draft)
    {
        var newWorkers = draft.AllWorkers.Where(worker => IsNew(draft, worker)).ToArray();
        foreach (var worker in newWorkers)
        {
            draft.Put(worker with { JoinedUnixMs = null });
        }
    }

    private static bool IsNew(IPlacementState state, Worker worker) => GetEndUnixMs(state, worker) != 0;
}
