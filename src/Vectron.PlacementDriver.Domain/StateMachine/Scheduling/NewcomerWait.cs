using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Makes automatic balancing wait before it moves a shard to a worker that has just joined (a newcomer), if the
/// newcomer is the shard's last spare worker. The operator may have added the newcomer to replace an old worker. If
/// balancing used the newcomer first, the drain of the old worker would have no target.
/// </summary>
internal static class NewcomerWait
{
    /// <summary>The default of <see cref="Settings.ClusterSettings.NewcomerWaitMs"/>.</summary>
    public const long DefaultMs = 3_600_000;

    /// <summary>When a worker stops being a newcomer, by the cluster clock; 0 if it is not a newcomer.</summary>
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
        if (!IsNewcomer(state, target))
        {
            return false;
        }

        var wouldUseLastSpareWorker = !workers.HasSpareWorkerAfterMove(shard);
        return wouldUseLastSpareWorker;
    }

    /// <summary>Returns a state in which balancing waits for no newcomer.</summary>
    public static PlacementSnapshot Ignore(PlacementSnapshot snapshot) => snapshot with { Settings = snapshot.Settings with { NewcomerWaitMs = 0 } };

    /// <summary>Ends the wait for all current newcomers, so that balancing may use them at once.</summary>
    public static void End(PlacementDraft draft)
    {
        var newcomers = draft.AllWorkers.Where(worker => IsNewcomer(draft, worker)).ToArray();
        foreach (var newcomer in newcomers)
        {
            draft.Put(newcomer with { JoinedUnixMs = null });
        }
    }

    private static bool IsNewcomer(IPlacementState state, Worker worker) => GetEndUnixMs(state, worker) != 0;
}
