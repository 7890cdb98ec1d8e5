using System.Diagnostics.CodeAnalysis;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>Asks other nodes for their identity. Each request uses a new connection.</summary>
internal sealed class PeerHelloClient(LocalPeer local, RaftTimings timings, TimeProvider time)
{
    private static readonly TimeSpan MinRetryDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>Explains why a node cannot join a cluster at this feature level, or returns null if it can.</summary>
    public static string? FindFeatureLevelProblem(NodeIdentity node, int featureLevel)
    {
        if (node.MaxFeatureLevel >= featureLevel)
        {
            return null;
        }

        return $"node {node.NodeId} (version {node.Version}) supports feature levels up to {node.MaxFeatureLevel}, "
            + $"but the cluster is at level {featureLevel}: "
            + "run the same version as the other nodes, without -max-feature-level";
    }

    /// <summary>Whether a responder has identified itself with the given node id and this cluster's number.</summary>
    public bool IsExpectedNode([NotNullWhen(true)] NodeIdentity? responder, ulong nodeId) =>
        responder is not null && responder.NodeId == nodeId && responder.ClusterNumber == local.ClusterNumber;

    /// <summary>Requests the identity of one node.</summary>
    /// <param name="nodeId">The id that the node should have.</param>
    /// <param name="address">The node's Raft address.</param>
    /// <param name="isEmpty">Whether this node reports that it holds no data yet.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="RpcException">The node does not answer.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    public async Task<HelloResponse> SendHelloAsync(ulong nodeId, PeerAddress address, bool isEmpty, CancellationToken cancellationToken)
    {
        var progress = new ConnectionProgress();
        using var channel = local.Connect(nodeId, address, progress);
        var client = new PeerService.PeerServiceClient(channel.Intercept(progress));
        var deadline = (time.GetUtcNow() + timings.ConnectTimeout + timings.ControlCallTimeout).UtcDateTime;
        var request = new HelloRequest { Sender = local.CreateNodeIdentity(isEmpty) };
        try
        {
            var response = await client.HelloAsync(request, deadline: deadline, cancellationToken: cancellationToken);
            local.Checksums.RequireIntact(response, nodeId);
            return response;
        }
        catch (RpcException cancelled) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancelled.Message, cancelled, cancellationToken);
        }
    }

    /// <summary>Looks for a member at an address. Returns null unless a process answers there as that member.</summary>
    public async Task<NodeIdentity?> FindMemberAsync(
        PeerIdentity member, PeerAddress address, CancellationToken cancellationToken)
    {
        try
        {
            var response = await SendHelloAsync(member.NodeId, address, isEmpty: false, cancellationToken);
            var responder = response.Receiver;
            if (!IsExpectedNode(responder, member.NodeId))
            {
                return null;
            }

            var hasSameIncarnation = responder.Incarnation == member.Incarnation.ToString("N");
            return hasSameIncarnation ? responder : null;
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>Requests the identity of a node that may still be starting. Retries for a limited time.</summary>
    /// <inheritdoc cref="SendHelloAsync"/>
    public async Task<HelloResponse> SendHelloWithRetriesAsync(ulong nodeId, PeerAddress address, CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await SendHelloAsync(nodeId, address, isEmpty: false, cancellationToken);
            }
            catch (RpcException) when (time.GetElapsedTime(startTimestamp) < timings.HelloRetryDuration)
            {
                await Task.Delay(GetRetryDelay(startTimestamp), time, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Returns the delay before the next call to a node that is not ready. The delay is short at first, because nodes
    /// often start together. It grows with the time since the first call.
    /// </summary>
    public TimeSpan GetRetryDelay(long firstCallTimestamp)
    {
        var timeWaited = time.GetElapsedTime(firstCallTimestamp);
        var delay = MinRetryDelay + (timeWaited / 4);
        var maxDelay = timings.HelloRetryDelay;
        return delay < maxDelay ? delay : maxDelay;
    }
}
