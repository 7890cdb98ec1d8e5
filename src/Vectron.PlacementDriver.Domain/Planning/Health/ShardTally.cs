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
/// <param name="CompleteCount">Live replicas that are not suspected of lacking vectors.</param>
/// <param name="UnverifiedCount">
/// Replicas that may have received an empty snapshot.
/// </param>
/// <param name="UnprovenCount">Replicas with a doubt.</param>
/// <param name="HasLeader">Whether the shard's leader is serving, and the shard is not <see cref="Shard.Leaderless"/>.</param>
public readonly record struct ShardTally(Shard Shard, int LiveCount, int UsableCount, int CompleteCount, int UnverifiedCount, int UnprovenCount, bool HasLeader)
{
    /// <summary>The health of the shard.</summary>
    public ShardHealth Health => LiveCount == 0 ? ShardHealth.None
        : LiveCount < Majority ? ShardHealth.NoMajority
        : UsableCount < Shard.ReplicationFactor ? ShardHealth.Reduced
        : ShardHealth.Full;

    /// <summary>The number of live replicas that the Raft group needs in order to commit an entry.</summary>
    public int Majority => ((Shard.Replicas.Length - (FindPendingMember(Shard) == 0 ? 0 : 1)) / 2) + 1;

    /// <summary>Counts the replicas of a shard.</summary>
    public static ShardTally Of(IPlacementState state, Shard shard)
    {
        var (live, usable, complete, unverified, unproven) = (0, 0, 0, 0, 0);
        var pendingMemberId = FindPendingMember(shard);
        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica.WorkerId == pendingMemberId)
            {
                continue;
            }

            var (replicaHealth, copyHealth) = (replica.Health, replica.Copy);
            if (replicaHealth == ReplicaHealth.Stopped)
            {
                replicaHealth = replica.ExpectedHealth is var expected and not ReplicaHealth.Stopped ? expected : replica.IsStarting ? ReplicaHealth.Live : replicaHealth;
            }

            live += replicaHealth.Allows(Permission.Vote) ? 1 : 0;
            usable += replicaHealth.Allows(Permission.Redundancy) && copyHealth.Allows(Permission.Redundancy) ? 1 : 0;
            complete += replicaHealth.Allows(Permission.Vote) && replicaHealth != ReplicaHealth.CatchingUp && copyHealth.Allows(Permission.Redundancy) ? 1 : 0;
            unverified += copyHealth == CopyHealth.Unverified ? 1 : 0;
            unproven += replica is { IsProven: false, IsComplete: true } ? 1 : 0;
        }

        return new ShardTally(shard, live, usable, complete, unverified, unproven, state.HasLeader(shard));
    }

    /// <summary>Describes the redundancy, such as "2 of 3 replicas".</summary>
    public string Describe() => InvariantText.Of($"{UsableCount} of {Shard.ReplicationFactor} replicas");

    // Returns the worker that a move is adding, or 0. That worker is not counted until the shard's leader reports it as
    // a member, because the old members alone must commit the membership change.
    private static ulong FindPendingMember(Shard shard) => shard.Move is { Phase: MovePhase.Adding } move ? move.TargetId : 0;
}
