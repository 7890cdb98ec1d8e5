using Grpc.Core;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// A simulated voting member. As in <see cref="Replication.Transport.PeerMember"/>, concurrent callers share one
/// request for its term.
/// </summary>
internal sealed class SimulatedElector : IElector
{
    private readonly SimulatedCalls? calls;
    private readonly Func<long> ownTerm;
    private readonly RequestCoalescer<long?> terms;

    public SimulatedElector(ulong node, SimulatedCalls? calls, Func<long> ownTerm)
    {
        NodeId = node;
        this.calls = calls;
        this.ownTerm = ownTerm;
        terms = new RequestCoalescer<long?>(AskOnceAsync);
    }

    public ulong NodeId { get; }

    public bool IsRemote => calls is not null;

    public FollowerReplicator? Replicator { get; set; }

    public Task<long?> AskTermAsync() => IsRemote ? terms.JoinAsync(CancellationToken.None) : Task.FromResult<long?>(ownTerm());

    private async Task<long?> AskOnceAsync()
    {
        try
        {
            return await calls!.AskTermAsync();
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
