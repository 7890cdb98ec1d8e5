using Grpc.Core;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// A simulated voting member. As in <see cref="Replication.Transport.PeerMember"/>, callers that ask for the member's
/// term at the same time share one request.
/// </summary>
internal sealed class SimulatedVotingMember : IVotingMember
{
    private readonly SimulatedPeerClient? client;
    private readonly Func<long> getLocalTerm;
    private readonly RequestCoalescer<long?> termRequests;

    public SimulatedVotingMember(ulong nodeId, SimulatedPeerClient? client, Func<long> getLocalTerm)
    {
        NodeId = nodeId;
        this.client = client;
        this.getLocalTerm = getLocalTerm;
        termRequests = new RequestCoalescer<long?>(SendTermRequestAsync);
    }

    public ulong NodeId { get; }

    public bool IsRemote => client is not null;

    public FollowerReplicator? Replicator { get; set; }

    public Task<long?> RequestTermAsync() => IsRemote ? termRequests.JoinAsync(CancellationToken.None) : Task.FromResult<long?>(getLocalTerm());

    private async Task<long?> SendTermRequestAsync()
    {
        try
        {
            return await client!.RequestTermAsync();
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
