using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Replica counts for one shard. <see cref="ReplicaPermissionTable"/> decides which replicas each count includes.
/// </summary>
/// <param name="Shard">The shard.</param>
/// <param name="LiveCount">Replicas that count towards the majority.</param>
/// <param name="UsableCount">Replicas that count towards the replication factor.</param>
/// <param name="CompleteCount">
/// Live replicas that have caught up, and whose copy is <see cref="CopyHealth.Complete"/>. Unlike the usable replicas,
/// they include hung ones.
/// </param>
/// <param name="UnverifiedCount">
/// Replicas whose copy is late or has a gap: they may have caught up from a Raft snapshot without vectors.
/// </param>
/// <param name="UnprovenCount">
/// Replicas whose copy is only in doubt, because they once seemed far behind. Such a copy still counts as complete.
/// </param>
/// <param name="HasLeader">Whether the shard's leader is serving, and the shard is not <see cref="Shard.Leaderless"/>.</param>
public readonly record struct ShardTally(
    Shard Shard,
    int LiveCount,
    int UsableCount,
    int CompleteCount,
    int UnverifiedCount,
    int UnprovenCount,
    bool HasLeader)
{
    /// <summary>The health of the shard.</summary>
    public ShardHealth Health
    {
        get
        {
            if (LiveCount == 0)
            {
                return ShardHealth.None;
            }

            if (LiveCount < Majority)
            {
                return ShardHealth.NoMajority;
            }

            return UsableCount < Shard.ReplicationFactor ? ShardHealth.Reduced : ShardHealth.Full;
        }
    }

    /// <summary>The number of live replicas that the Raft group needs in order to commit an entry.</summary>
    public int Majority => (VoterCount / 2) + 1;

    // A pending member is a worker that a move is adding. It is not counted until the shard's leader reports it as a
    // member, because the old members alone must commit the membership change.
    private int VoterCount => HasPendingMember ? Shard.Replicas.Length - 1 : Shard.Replicas.Length;

    private bool HasPendingMember => FindPendingMember(Shard) != 0;

    // Returns 0 if the shard has no pending member.
    private static ulong FindPendingMember(Shard shard) =>
        shard.Move is { Phase: MovePhase.Adding } move ? move.TargetId : 0;

    /// <summary>Counts the replicas of a shard.</summary>
    public static ShardTally Of(IPlacementState state, Shard shard)
    {
        var live = 0;
        var usable = 0;
        var liveAndComplete = 0;
        var unverified = 0;
        var unproven = 0;
        var pendingMemberId = FindPendingMember(shard);
        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica.WorkerId == pendingMemberId)
            {
                continue;
            }

            var replicaHealth = GetCountedHealth(replica);
            var copyHealth = replica.Copy;
            var isLive = replicaHealth.Allows(Permission.Vote);
            var hasCompleteCopy = copyHealth.Allows(Permission.Redundancy);
            var isUsable = replicaHealth.Allows(Permission.Redundancy) && hasCompleteCopy;
            var isLiveAndComplete = isLive && replicaHealth != ReplicaHealth.CatchingUp && hasCompleteCopy;
            var isUnverified = copyHealth == CopyHealth.Unverified;
            var isOnlyInDoubt = replica is { IsProven: false, IsComplete: true };

            live += isLive ? 1 : 0;
            usable += isUsable ? 1 : 0;
            liveAndComplete += isLiveAndComplete ? 1 : 0;
            unverified += isUnverified ? 1 : 0;
            unproven += isOnlyInDoubt ? 1 : 0;
        }

        return new ShardTally(shard, live, usable, liveAndComplete, unverified, unproven, state.HasLeader(shard));
    }

    /// <summary>Describes the redundancy, such as "2 of 3 replicas".</summary>
    public string Describe() => InvariantText.Of($"{UsableCount} of {Shard.ReplicationFactor} replicas");

    // A replica that is about to run does not count as stopped.
    private static ReplicaHealth GetCountedHealth(in Replica replica)
    {
        var health = replica.Health;
        if (health != ReplicaHealth.Stopped)
        {
            return health;
        }

        // ExpectedHealth assumes that a replica runs before its shard's first election, or if it claims to lead.
        var expectedHealth = replica.ExpectedHealth;
        var isAssumedToRun = expectedHealth != ReplicaHealth.Stopped;
        if (isAssumedToRun)
        {
            return expectedHealth;
        }

        // IsStarting covers the seconds after the first election, until the replica's own worker reports.
        return replica.IsStarting ? ReplicaHealth.Live : ReplicaHealth.Stopped;
    }
}
