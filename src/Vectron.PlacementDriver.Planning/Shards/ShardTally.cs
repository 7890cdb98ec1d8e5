using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Shards;

/// <summary>
/// Replica counts for one shard. <see cref="ReplicaPermissionTable"/> decides which replicas each count includes.
/// </summary>
/// <param name="Shard">The shard.</param>
/// <param name="LiveCount">Replicas that run. They count towards the majority.</param>
/// <param name="UsableCount">
/// Live replicas that have caught up, have a credible copy, and answer calls. They count towards the replication
/// factor.
/// </param>
/// <param name="CredibleCount">
/// Live replicas that have caught up and have a credible copy, whether or not they answer calls.
/// </param>
/// <param name="UnverifiedCount">Copies that are late or have a gap, so that they may lack vectors.</param>
/// <param name="UnprovenCount">
/// Copies that are in doubt, but still credible. Despite the name, unverified and incomplete copies are not included.
/// </param>
/// <param name="HasLeader">Whether the shard's leader is serving, and the shard is not <see cref="Shard.Leaderless"/>.</param>
public readonly record struct ShardTally(
    Shard Shard,
    int LiveCount,
    int UsableCount,
    int CredibleCount,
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

            if (!HasLiveMajority)
            {
                return ShardHealth.NoMajority;
            }

            return UsableCount < Shard.ReplicationFactor ? ShardHealth.Reduced : ShardHealth.Full;
        }
    }

    /// <summary>The number of live replicas that the Raft group needs in order to commit an entry.</summary>
    public int Majority => (VoterCount / 2) + 1;

    /// <summary>Whether enough replicas are live to commit an entry.</summary>
    internal bool HasLiveMajority => LiveCount >= Majority;

    /// <summary>The number of replicas that the majority is taken from.</summary>
    /// <remarks>
    /// A pending member is not counted. That is a learner, or a worker that a move is adding: until the shard's leader
    /// reports it as a member, the old members alone must commit the change.
    /// </remarks>
    public int VoterCount => Shard.Move is { Phase: MovePhase.Adding } ? Shard.Replicas.Length - 1 : Shard.VoterCount;

    // Returns 0 if the shard has no pending member.
    private static ulong FindPendingMember(Shard shard) =>
        shard.LearnerId ?? (shard.Move is { Phase: MovePhase.Adding } move ? move.TargetId : 0);

    /// <summary>Counts the replicas of a shard.</summary>
    public static ShardTally Of(IPlacementState state, Shard shard)
    {
        var liveCount = 0;
        var usableCount = 0;
        var credibleCount = 0;
        var unverifiedCount = 0;
        var inDoubtCount = 0;
        var pendingMemberId = FindPendingMember(shard);
        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica.WorkerId == pendingMemberId)
            {
                continue;
            }

            var health = GetCountedHealth(replica);
            var isLive = health.Allows(Permission.Vote);
            var isLiveAndCaughtUp = isLive && health != ReplicaHealth.CatchingUp;
            var isCaughtUpAndAnswering = health.Allows(Permission.Redundancy);

            var copy = replica.Copy;
            var hasCredibleCopy = copy.Allows(Permission.Redundancy);
            var isInDoubt = replica is { IsProven: false, IsCredible: true };

            liveCount += isLive ? 1 : 0;
            usableCount += isCaughtUpAndAnswering && hasCredibleCopy ? 1 : 0;
            credibleCount += isLiveAndCaughtUp && hasCredibleCopy ? 1 : 0;
            unverifiedCount += copy == CopyHealth.Unverified ? 1 : 0;
            inDoubtCount += isInDoubt ? 1 : 0;
        }

        return new ShardTally(
            shard,
            liveCount,
            usableCount,
            credibleCount,
            unverifiedCount,
            UnprovenCount: inDoubtCount,
            state.HasLeader(shard));
    }

    /// <summary>Describes the redundancy, such as "2 of 3 replicas".</summary>
    public string Describe() => InvariantText.Of($"{UsableCount} of {Shard.ReplicationFactor} replicas");

    private static ReplicaHealth GetCountedHealth(in Replica replica)
    {
        var reportedHealth = replica.Health;
        return reportedHealth == ReplicaHealth.Stopped ? ReassessStoppedReplica(replica) : reportedHealth;
    }

    // The worker's last heartbeat did not list the replica. In two cases, the replica counts as running anyway.
    private static ReplicaHealth ReassessStoppedReplica(in Replica replica)
    {
        // First case: the shard has never had a leader, or the replica claims to lead it.
        var expectedHealth = replica.ExpectedHealth;
        var isExpectedToRun = expectedHealth != ReplicaHealth.Stopped;
        if (isExpectedToRun)
        {
            return expectedHealth;
        }

        // Second case: the shard has just elected its first leader, and this worker's report is still to come.
        return replica.IsStarting ? ReplicaHealth.Live : ReplicaHealth.Stopped;
    }
}
