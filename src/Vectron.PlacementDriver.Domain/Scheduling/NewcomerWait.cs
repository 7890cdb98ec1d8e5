using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Keeps automatic balancing from using up a new worker that is a shard's last spare worker. The newcomer may be meant to
/// replace an old worker, whose drain would then have no target.
/// </summary>
internal static class NewcomerWait
{
    /// <summary>The default of <see cref="Settings.ClusterSettings.NewcomerWaitMs"/>.</summary>
    public const long DefaultMs = 3_600_000;

    /// <summary>When a worker stops being a newcomer, by the cluster clock; 0 if it is none.</summary>
    public static long GetEndUnixMs(IPlacementState state, Worker worker) =>
        worker.JoinedUnixMs + (state.Settings.NewcomerWaitMs ?? DefaultMs) is { } endUnixMs && endUnixMs > state.ClockUnixMs ? endUnixMs : 0;

    /// <summary>Whether automatic balancing must wait before it moves a shard to a worker.</summary>
    public static bool Holds(IPlacementState state, MatchingWorkers workers, Shard shard, Worker target) =>
        GetEndUnixMs(state, target) != 0 && !workers.KeepsSpareWorker(shard);

    /// <summary>The newcomers that balancing would use now if it did not wait for them, in order of their ids.</summary>
    public static ulong[] FindAwaited(HealthContext context)
    {
        var snapshot = context.Snapshot;
        if (snapshot.Workers.Values.All(worker => GetEndUnixMs(snapshot, worker) == 0) || context.Shards.All(shard => context.GetMatchingWorkers(shard).KeepsSpareWorker(shard)))
        {
            return [];
        }

        var planning = new MovePlanning(Ignore(snapshot), enforcesMoveLimits: false);
        MovePlanner.Balance(planning, loads: null);
        return
        [
            .. planning.Moves.Select(move => (Shard: snapshot.Shards[move.ShardId], Target: snapshot.Workers[move.TargetId]))
                .Where(move => Holds(snapshot, context.GetMatchingWorkers(move.Shard), move.Shard, move.Target))
                .Select(move => move.Target.Id).Distinct().Order(),
        ];
    }

    /// <summary>Returns a state in which balancing waits for no newcomer.</summary>
    public static PlacementSnapshot Ignore(PlacementSnapshot snapshot) => snapshot with { Settings = snapshot.Settings with { NewcomerWaitMs = 0 } };

    /// <summary>Ends the wait for all present workers.</summary>
    public static void End(PlacementDraft draft)
    {
        foreach (var worker in draft.AllWorkers.Where(worker => GetEndUnixMs(draft, worker) != 0).ToArray())
        {
            draft.Put(worker with { JoinedUnixMs = null });
        }
    }
}
