using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>A client that calls one peer over the simulated network.</summary>
internal sealed class SimulatedPeerClient(SimulatedNetwork network, SimulatedProcess process, ulong peerId) : IPeerCalls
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
                process, peerId, "append", AppendDeadline,
                async (node, serverToken) =>
                {
                    await previousAppend.WaitAsync(serverToken);
                    var response = await node.Gate.AppendAsync(request, Caller, serverToken);
                    _ = handled.TrySetResult();
                    return response;
                },
                cancellationToken);
        }
        catch (Exception failure)
        {
            _ = handled.TrySetException(failure is RpcException ? failure : new RpcException(new Status(StatusCode.Cancelled, "cancelled by the caller")));
            _ = handled.Task.Exception;
            throw;
        }
    }

    public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) => network.CallAsync(
        process, peerId, "read index", deadline, async (node, serverToken) => new ReadIndexResponse
        {
            CommitIndex = await node.ReadIndex.GetForFollowerAsync(new TermWitness(process.NodeId, term), serverToken),
        }, cancellationToken);

    public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) => network.CallAsync(
        process, peerId, "propose", deadline, (node, serverToken) => node.Proposals.HandleAsync(request, serverToken), cancellationToken);

    public Task<long?> RequestTermAsync() => network.CallAsync(
        process, peerId, "get term", AppendDeadline, (node, _) => Task.FromResult<long?>(node.Raft.Term), CancellationToken.None);

    private PeerCaller Caller => new(7, "", process.NodeId, Guid.Empty, 1, peerId, Guid.Empty);
}
