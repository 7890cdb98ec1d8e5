using Grpc.Core;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Reads;

/// <summary>
/// Handles the leader's part of a linearizable read (Ongaro, Consensus: Bridging Theory and Practice, section 6.4). It
/// returns the commit index after proving that this node is still the leader.
/// </summary>
internal sealed class ReadIndexHandler
{
    private readonly IConsensus node;
    private readonly RequestCoalescer<long?> rounds;

    public ReadIndexHandler(IConsensus node)
    {
        this.node = node;
        rounds = new RequestCoalescer<long?>(ProveWithoutWitnessAsync, requesterTag: "followers");
    }

    /// <summary>
    /// Returns the read index for a follower. The witness holds that follower's id and term. With three members, the
    /// leader and the follower are already a majority if their terms match, so no other member is asked.
    /// </summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION: this node is not the leader.</exception>
    public async Task<long> GetForFollowerAsync(TermWitness witness, CancellationToken cancellationToken)
    {
        // A follower in another term confirms nothing, so its request joins a shared round that asks the members.
        var doesWitnessCount = node.IsLeader && witness.Term == node.LeadershipTerm;
        var index = doesWitnessCount
            ? await node.ProveLeadershipAsync(witness, cancellationToken)
            : await rounds.JoinAsync(cancellationToken);
        if (index is null)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, "this node is not the leader"));
        }

        return index.Value;
    }

    private Task<long?> ProveWithoutWitnessAsync() =>
        node.ProveLeadershipAsync(witness: default, node.Lifetime).AsTask();
}
