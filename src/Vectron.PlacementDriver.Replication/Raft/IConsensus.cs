using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// The Raft operations needed to propose commands and to read the state. Implemented by <see cref="RaftNode"/> and by
/// the simulation.
/// </summary>
internal interface IConsensus
{
    /// <inheritdoc cref="RaftNode.IsLeader"/>
    bool IsLeader { get; }

    /// <summary>Whether the cluster has one member, so that its leader can prove its leadership without a message.</summary>
    bool HasOneMember { get; }

    /// <inheritdoc cref="RaftNode.LeadershipTerm"/>
    long LeadershipTerm { get; }

    /// <inheritdoc cref="RaftNode.Term"/>
    long Term { get; }

    /// <summary>The client for calls to the leader; null if no leader is known or this node is the leader.</summary>
    IPeerCalls? LeaderClient { get; }

    /// <inheritdoc cref="RaftNode.Lifetime"/>
    CancellationToken Lifetime { get; }

    /// <inheritdoc cref="RaftNode.ReplicateAsync"/>
    Task<ReplicationOutcome> ReplicateAsync(ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken);

    /// <inheritdoc cref="RaftNode.ProveLeadershipAsync"/>
    ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken);

    /// <inheritdoc cref="RaftNode.WaitForApplyAsync"/>
    ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken);
}
