using Grpc.Core;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>Asks other nodes for their identity. Each request uses a new connection.</summary>
internal sealed class PeerHello(LocalPeer local, RaftTimings timings, TimeProvider time)
{
    /// <summary>Explains why a node cannot join a cluster at this feature level, or returns null if it can.</summary>
    public static string? FindFeatureLevelProblem(NodeIdentity node, int featureLevel)
    {
        var supported = Math.Max(FeatureLevels.First, (int)node.MaxFeatureLevel);
        return supported >= featureLevel
            ? null
            : $"node {node.NodeId} (version {node.Version}) supports feature levels up to {supported}, but the cluster is at level {featureLevel}: " +
              "run the same version as the other nodes, without -max-feature-level";
    }

    /// <summary>Asks one node.</summary>
    /// <param name="nodeId">The id that the node should have.</param>
    /// <param name="address">Where it listens for peers.</param>
    /// <param name="isEmpty">Whether this node introduces itself as empty.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="RpcException">The node does not answer.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    public async Task<HelloResponse> AskAsync(ulong nodeId, PeerAddress address, bool isEmpty, CancellationToken cancellationToken)
    {
        using var channel = local.Connect(nodeId, address);
        var client = new PeerService.PeerServiceClient(channel);
        var deadline = (time.GetUtcNow() + timings.Connect + timings.Hello).UtcDateTime;
        var request = new HelloRequest { Sender = local.Describe(isEmpty) };
        try
        {
            return await client.HelloAsync(request, deadline: deadline, cancellationToken: cancellationToken);
        }
        catch (RpcException cancelled) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancelled.Message, cancelled, cancellationToken);
        }
    }

    /// <summary>Asks a node that may still be starting, and retries for a limited time while it does not answer.</summary>
    /// <inheritdoc cref="AskAsync"/>
    public async Task<HelloResponse> AskWithRetriesAsync(ulong nodeId, PeerAddress address, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await AskAsync(nodeId, address, isEmpty: false, cancellationToken);
            }
            catch (RpcException) when (time.GetElapsedTime(began) < timings.HelloRetryTime)
            {
                await Task.Delay(timings.HelloRetryDelay, time, cancellationToken);
            }
        }
    }
}
