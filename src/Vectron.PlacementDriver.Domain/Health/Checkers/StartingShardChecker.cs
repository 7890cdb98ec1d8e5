using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports the shards of a new collection that have not elected their first leader yet. That is no outage.</summary>
internal sealed class StartingShardChecker : ShardChecker
{
    // A worker gets a new shard with one heartbeat and reports its leader with a later one, after an election.
    private const long MinStartTimeMs = 30_000;

    public override string Name => "shards-starting";

    /// <summary>Whether a shard is still within the time that it normally needs to elect its first leader.</summary>
    public static bool IsStarting(PlacementSnapshot snapshot, in ShardTally tally) =>
        tally is { Shard.Bootstrapped: false, Health: < ShardHealth.NoMajority } && IsNew(snapshot, tally.Shard);

    /// <summary>
    /// Whether a replica of a new shard has probably started since its worker's last heartbeat. One replica may report
    /// the first leader several seconds before the others report that they run.
    /// </summary>
    public static bool IsStarting(in Replica replica) =>
        replica is { Health: ReplicaHealth.Stopped, IsInitialMember: true, HighestAppliedIndex: 0 } && IsNew(replica.State, replica.Shard)
        && !RunsNeighbour(replica, -1) && !RunsNeighbour(replica, 1);

    public override bool IsViolated(HealthContext context, in ShardTally tally) => IsStarting(context.Snapshot, tally);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "no leader yet";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "is", "are")} new and still starting",
        "wait a few seconds: a new shard takes writes once it has elected a leader");

    // A worker gets all shards of a new collection together. If it runs the one before or after, it has tried this one too.
    private static bool RunsNeighbour(in Replica replica, int offset)
    {
        var shardIds = replica.Worker!.Shards;
        var position = shardIds.IndexOf(replica.Shard.Id) + offset;
        return position >= 0 && position < shardIds.Count
            && replica.State.FindShard(shardIds[position]) is { } neighbour
            && neighbour.Collection == replica.Shard.Collection
            && !replica.State.GetReplica(neighbour, replica.WorkerId).IsStopped;
    }

    private static bool IsNew(IPlacementState state, Shard shard) =>
        state.ClockUnixMs - state.FindCollection(shard.Collection)?.CreatedUnixMs < Math.Max(state.Settings.UnhealthyAfterMs, MinStartTimeMs);
}
