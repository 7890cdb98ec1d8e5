using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>Calls to one peer over the simulated network.</summary>
internal sealed class SimulatedCalls(SimulatedNetwork network, SimulatedProcess process, ulong peer) : IPeerCalls
{
    private static readonly TimeSpan AppendDeadline = TimeSpan.FromSeconds(1);

    private Task? lastAppend;

    /// <summary>
    /// Behaves like a stream: appends are handled in order, and after a failure the next append opens a new stream.
    /// Requests from the old stream may still arrive late.
    /// </summary>
    public async Task<AppendEntriesResponse> AppendEntriesAsync(AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        var previousAppend = lastAppend is { IsFaulted: false } ? lastAppend : Task.CompletedTask;
        var handled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lastAppend = handled.Task;
        try
        {
            return await network.CallAsync(
                process, peer, "append", AppendDeadline,
                async (node, serverToken) =>
                {
                    await previousAppend.WaitAsync(serverToken);
                    var answer = await node.Gate.AppendAsync(request, Caller, serverToken);
                    _ = handled.TrySetResult();
                    return answer;
                },
                cancellationToken);
        }
        catch (Exception failure)
        {
            _ = handled.TrySetException(failure is RpcException ? failure : new RpcException(new Status(StatusCode.Cancelled, "given up")));
            _ = handled.Task.Exception;
            throw;
        }
    }

    public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) => network.CallAsync(
        process, peer, "read index", deadline, async (node, serverToken) => new ReadIndexResponse
        {
            CommitIndex = await node.ReadIndex.ForPeerAsync(new TermWitness(process.NodeId, term), serverToken),
        }, cancellationToken);

    public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) => network.CallAsync(
        process, peer, "propose", deadline, (node, serverToken) => node.Proposals.HandleAsync(request, serverToken), cancellationToken);

    public Task<long?> AskTermAsync() => network.CallAsync(
        process, peer, "ask term", AppendDeadline, (node, _) => Task.FromResult<long?>(node.Raft.Term), CancellationToken.None);

    private PeerCaller Caller => new(7, "", process.NodeId, Guid.Empty, 1, peer, Guid.Empty);
}
