using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Sorts shards by whether their groups would keep a majority if some workers stopped.</summary>
/// <remarks>
/// While a member joins or leaves, <see cref="GroupMajority"/> counts the group with and without that member. A
/// majority is "possible" if it holds in either count, and "certain" if it holds in both.
/// </remarks>
internal sealed class QuorumTally(PlacementSnapshot snapshot, IdDictionary<Worker> stopping)
{
    // The predicates are fields, so that they are not allocated again for each shard.
    private readonly Func<Replica, bool> runsAndIsStopping = replica =>
        stopping.ContainsKey(replica.WorkerId) && (replica.IsLive || IsExpectedToStart(replica));

    private readonly Func<Replica, bool> countsAfterStop = replica =>
        !stopping.ContainsKey(replica.WorkerId) && CanRelyOn(replica);

    // A worker may be stopped during its maintenance, and afterwards until a heartbeat shows that it runs.
    private readonly Func<Replica, bool> countsDespiteMaintenance = replica =>
        !stopping.ContainsKey(replica.WorkerId) && CanRelyOn(replica) && !replica.Worker!.MayBeStoppedForMaintenance;

    /// <summary>The shards that have no majority even before the stop.</summary>
    public List<ulong> AlreadyWithoutQuorum { get; } = [];

    /// <summary>The shards that would lose their majority.</summary>
    public List<ulong> LosingQuorum { get; } = [];

    /// <summary>The new shards whose replicas are still starting. They can be in the other lists too.</summary>
    public List<ulong> Starting { get; } = [];

    /// <summary>The shards that would keep their majority, but lose a live replica.</summary>
    public List<ulong> LosingRedundancy { get; } = [];

    /// <summary>
    /// The shards that would have no majority without the stopping workers and those that may be stopped for
    /// maintenance. Such a shard can also be in <see cref="LosingQuorum"/> or <see cref="LosingRedundancy"/>.
    /// </summary>
    public List<ulong> LosingQuorumWithMaintenance { get; } = [];

    /// <summary>Whether a shard can rely on a replica while other workers are stopped.</summary>
    public static bool CanRelyOn(in Replica replica) => replica.KeepsUp || IsExpectedToStart(replica);

    /// <summary>Whether a shard has a majority, or is about to get its first one, and would lose it.</summary>
    public bool WouldLoseQuorum(Shard shard) =>
        !GroupMajority.IsCertain(snapshot, shard, countsAfterStop) && HasQuorumToLose(shard);

    public void Add(Shard shard)
    {
        if (!HasQuorumToLose(shard))
        {
            AlreadyWithoutQuorum.Add(shard.Id);
            return;
        }

        if (IsStarting(shard))
        {
            Starting.Add(shard.Id);
        }

        if (WouldLoseQuorum(shard))
        {
            LosingQuorum.Add(shard.Id);
        }
        else if (snapshot.GetReplicas(shard).Any(runsAndIsStopping))
        {
            LosingRedundancy.Add(shard.Id);
        }

        if (!GroupMajority.IsCertain(snapshot, shard, countsDespiteMaintenance))
        {
            LosingQuorumWithMaintenance.Add(shard.Id);
        }
    }

    // Count every live member here, even one that takes no part. Otherwise its shard might seem to have no majority to
    // lose, and the stop would be allowed.
    private bool HasQuorumToLose(Shard shard) =>
        GroupMajority.IsPossible(snapshot, shard, replica => replica.IsLive) || IsStarting(shard);

    // A new shard's replicas count before they report. Otherwise every creation would interrupt a rolling restart.
    private static bool IsExpectedToStart(in Replica replica)
    {
        // A suspect worker has probably crashed, and a restarted one may need a long time to open its other shards.
        if (replica is not { Worker.IsSuspect: false, HasWorkerRunSinceCreation: true })
        {
            return false;
        }

        return replica.Shard.Bootstrapped
            ? replica.IsStarting || HasYetToNameFirstLeader(replica)
            : replica.ExpectedHealth == ReplicaHealth.Live && replica.State.IsNew(replica.Shard);
    }

    // A replica that reported just before the first election names the leader only in its next heartbeat.
    // One that names no leader after the election may be cut off, and is recorded as an outsider.
    private static bool HasYetToNameFirstLeader(in Replica replica) =>
        replica is { IsLive: true, IsInitialMember: true, LeaderView: 0, OutsideSinceUnixMs: null }
        && replica.State.IsNew(replica.Shard);

    // A new shard's replicas are reported as stopped until their workers' next heartbeats, even after an election.
    private bool IsStarting(Shard shard)
    {
        if (!snapshot.IsNew(shard))
        {
            return false;
        }

        var awaitsReports = !shard.Bootstrapped || snapshot.GetReplicas(shard).Any(replica => replica.IsStarting);
        return awaitsReports && ShardTally.Of(snapshot, shard).Health is ShardHealth.Full or ShardHealth.Reduced;
    }

    /// <summary>
    /// Finds the other workers that are still in maintenance, and would cost a shard its majority by stopping too.
    /// They are a lasting obstacle to the stop.
    /// </summary>
    public ImmutableArray<ulong> FindConflictingWorkers()
    {
        Func<ulong, bool> isOtherWorkerInMaintenance = id =>
            !stopping.ContainsKey(id) && snapshot.FindWorker(id) is { IsInMaintenance: true };

        if (!snapshot.Workers.Keys.Any(isOtherWorkerInMaintenance))
        {
            return [];
        }

        // A worker whose maintenance has just ended is usually back soon, so here it counts towards the majority.
        Func<Replica, bool> countsTowardsMajority = replica =>
            countsAfterStop(replica) && !replica.Worker!.IsInMaintenance;

        var workerIds = LosingQuorumWithMaintenance
            .Select(id => snapshot.Shards[id])
            .Where(shard => shard.Hosts.Any(isOtherWorkerInMaintenance))
            .Where(shard => !GroupMajority.IsCertain(snapshot, shard, countsTowardsMajority))
            .SelectMany(shard => shard.Hosts)
            .Where(isOtherWorkerInMaintenance);
        return [.. workerIds.Distinct().Order()];
    }
}
