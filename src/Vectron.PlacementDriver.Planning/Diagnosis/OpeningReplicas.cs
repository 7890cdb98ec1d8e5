using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>
/// Recognizes replicas that are probably still opening after a restart. Such a replica runs, but has named no leader
/// since its worker started. One that has been cut off since then looks the same. There is no time limit, because a
/// worker can index for a very long time.
/// </summary>
internal static class OpeningReplicas
{
    // Workers that have all returned with empty disks look as if they opened their shards for ever.
    private const long SuspectsEmptyDisksAfterMs = 120_000;

    /// <summary>Whether a replica is probably still opening.</summary>
    public static bool Include(Replica replica)
    {
        if (replica is not { IsLive: true, IsCatchingUp: false, OutsideSinceUnixMs: not null })
        {
            return false;
        }

        if (replica.HasWorkerRunSinceCreation || RemovedReplicas.Include(replica.Shard, replica.WorkerId))
        {
            return false;
        }

        // A shard's only replica elects itself as soon as it is open, so it cannot be cut off instead.
        if (replica.Shard.Replicas.Length == 1)
        {
            return true;
        }

        // A replica that lost its leader later than just after the restart had already been open.
        return replica.IsOutsideSinceRestart;
    }

    /// <summary>Whether a shard has a majority only once its opening replicas are open.</summary>
    public static bool DelayElection(PlacementSnapshot snapshot, Shard shard)
    {
        var tally = ShardTally.Of(snapshot, shard);
        var openCount = tally.LiveCount - snapshot.GetReplicas(shard).Count(Include);
        return tally.HasLiveMajority && openCount < tally.Majority;
    }

    /// <summary>Says which workers are opening the shards, each of which must have an opening replica.</summary>
    public static string Describe(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds)
    {
        var replicas = shardIds.SelectMany(id => snapshot.GetReplicas(snapshot.Shards[id])).Where(Include);
        var workerIds = new SortedSet<ulong>(replicas.Select(replica => replica.WorkerId));
        var verb = workerIds.Count == 1 ? "is" : "are";
        return $"{Wording.FormatWorkers(workerIds)} {verb} probably still opening {Wording.FormatShards(shardIds)} "
            + "after a restart";
    }

    /// <summary>Says what to do while the shards open.</summary>
    public static string Advise(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds)
    {
        var shards = shardIds.Select(id => snapshot.Shards[id]).ToArray();
        return AdviseWaiting(snapshot, shards) + AdviseLookingAtDisks(snapshot, shards) + AdviseIfIdle(shards);
    }

    private static string AdviseWaiting(PlacementSnapshot snapshot, Shard[] shards)
    {
        const string Advice = "wait until the worker has opened its shards, which can take many minutes. "
            + "Another restart would begin that work again. ";

        // A worker without its data is told to restart with its volume, which this advice must not contradict.
        var mayLackVolume = shards
            .SelectMany(shard => snapshot.GetReplicas(shard))
            .Any(replica => replica.Worker is { ReturnedWithoutData: true });
        return mayLackVolume ? $"if its volume is mounted, {Advice}" : Advice;
    }

    private static string AdviseIfIdle(Shard[] shards)
    {
        var needsOtherWorkers = shards.Any(shard => shard.Replicas.Length != 1);
        var step = needsOtherWorkers
            ? "check that it and the other workers reach each other at their raft addresses"
            : "read its log";
        return $"If the worker's processor is idle, {step}";
    }

    private static string AdviseLookingAtDisks(PlacementSnapshot snapshot, Shard[] shards)
    {
        var stuckShards = shards.Where(shard => snapshot.GetReplicas(shard).All(HasLongBeenOpening));
        var workerIds = new SortedSet<ulong>(stuckShards.SelectMany(shard => shard.Replicas));
        if (workerIds.Count == 0)
        {
            return "";
        }

        var workers = Wording.FormatWorkers(workerIds);
        var question = workerIds.Count == 1
            ? $"the data directory of {workers} is empty"
            : $"the data directories of {workers} are empty";
        return $"Meanwhile, look whether {question}, as when a volume is not mounted. ";
    }

    private static bool HasLongBeenOpening(Replica replica)
    {
        if (!Include(replica))
        {
            return false;
        }

        // Each restart begins the opening again.
        var sinceUnixMs = Math.Max(replica.OutsideSinceUnixMs!.Value, replica.Worker!.RegisteredUnixMs);
        return replica.State.ClockUnixMs - sinceUnixMs >= SuspectsEmptyDisksAfterMs;
    }
}
