using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The replicas of one shard, counted by their permissions in <see cref="HealthTable"/>.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Live">Replicas that count towards the majority.</param>
/// <param name="Counted">Replicas that count towards the replication factor.</param>
/// <param name="CompleteCopies">Live replicas that are not suspected of lacking vectors.</param>
/// <param name="Unverified">Replicas with an unverified copy.</param>
/// <param name="HasLeader">Whether the shard's leader is serving.</param>
public readonly record struct ShardTally(Shard Shard, int Live, int Counted, int CompleteCopies, int Unverified, bool HasLeader)
{
    /// <summary>The health of the shard.</summary>
    public ShardHealth Health => Live == 0 ? ShardHealth.None
        : Live < Majority ? ShardHealth.NoMajority
        : Counted < Shard.ReplicationFactor ? ShardHealth.Reduced
        : ShardHealth.Full;

    /// <summary>The number of live replicas that the group needs to commit.</summary>
    public int Majority => ((Shard.Replicas.Length - (FindPendingMember(Shard) == 0 ? 0 : 1)) / 2) + 1;

    /// <summary>Counts the replicas of a shard.</summary>
    public static ShardTally Of(IPlacementState state, Shard shard)
    {
        var (live, counted, complete, unverified) = (0, 0, 0, 0);
        foreach (var id in shard.Replicas)
        {
            if (id == FindPendingMember(shard))
            {
                continue;
            }

            var worker = state.FindWorker(id);
            var (replica, copy) = (HealthOf.Replica(state, shard, worker), HealthOf.Copy(state, shard, worker));

            // The workers of a new shard start it with their next heartbeat, so nothing is lost yet.
            replica = replica == ReplicaHealth.Stopped && !shard.Bootstrapped ? ReplicaHealth.Live : replica;
            live += replica.Allows(Permission.Vote) ? 1 : 0;
            counted += replica.Allows(Permission.Redundancy) && copy.Allows(Permission.Redundancy) ? 1 : 0;
            complete += replica.Allows(Permission.Vote) && replica != ReplicaHealth.CatchingUp && copy.Allows(Permission.Redundancy) ? 1 : 0;
            unverified += copy == CopyHealth.Unverified ? 1 : 0;
        }

        return new ShardTally(shard, live, counted, complete, unverified, state.FindWorker(shard.LeaderId) is { IsServing: true });
    }

    /// <summary>Describes the redundancy, such as "2 of 3 replicas".</summary>
    public string Describe() => Sentence.Of($"{Counted} of {Shard.ReplicationFactor} replicas");

    // Until the leader reports the new member, the group may still consist of only the old members, and they must
    // commit the change.
    private static ulong FindPendingMember(Shard shard) => shard.Move is { Phase: MovePhase.Adding } move ? move.TargetId : 0;
}
