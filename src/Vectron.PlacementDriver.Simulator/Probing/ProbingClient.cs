using System.Collections.Concurrent;
using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Probing;

/// <summary>
/// Chooses a node as Vectron's Go programs do, including their weaknesses. The client uses one node until a call fails.
/// It then probes: it sends a test call to each address in order, until a node answers. The failed call is repeated
/// once, on that node. Each failed call runs its own probe, and new calls wait meanwhile.
/// </summary>
internal sealed class ProbingClient : IDisposable
{
    private static readonly TimeSpan GatewayCallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WorkerStartTimeout = TimeSpan.FromSeconds(5);

    // The real probes have no deadline, but gRPC for Go gives up on a silent server after this time.
    private static readonly TimeSpan SilentAddressTimeout = TimeSpan.FromSeconds(20);

    private readonly ImmutableArray<string> addresses;
    private readonly bool isWorker;
    private readonly TimeProvider time;
    private readonly SemaphoreSlim probeLock = new(1);
    private readonly ConcurrentDictionary<string, NodeConnection> connections = new(StringComparer.Ordinal);

    // The node that gets the calls. GetNodeAsync sets the field under probeLock, and Disconnect clears it.
    private NodeConnection? current;
    private int connectionCount;

    private ProbingClient(IEnumerable<string> addresses, bool isWorker, TimeProvider time)
    {
        this.addresses = [.. addresses];
        this.isWorker = isWorker;
        this.time = time;
    }

    /// <summary>The number of TCP connections opened so far.</summary>
    public int ConnectionCount => Volatile.Read(ref connectionCount);

    /// <summary>Creates a gateway's client. It probes with <c>ListCollections</c>, over the connections that it already has.</summary>
    public static ProbingClient ForGateway(IEnumerable<string> addresses, TimeProvider time) => new(addresses, isWorker: false, time);

    /// <summary>
    /// Creates a worker's client. It probes with <c>ListWorkers</c> over new connections, and its calls have no
    /// deadline. The first probe after a start has five seconds for all addresses together.
    /// </summary>
    public static ProbingClient ForWorker(IEnumerable<string> addresses, TimeProvider time) => new(addresses, isWorker: true, time);

    /// <summary>Calls a method of the placement service.</summary>
    /// <returns>The answer, and whether it came from a node without a leader.</returns>
    /// <exception cref="RpcException">The call failed, or no address passed its probe.</exception>
    public async Task<(PlacementAnswer<TResponse> Answer, bool IsStale)> CallAsync<TResponse>(string method, IMessage request, CancellationToken cancellationToken)
        where TResponse : class, IMessage
    {
        DateTime? deadline = isWorker ? null : GetDeadline(GatewayCallTimeout);
        var node = await GetNodeAsync(forceProbe: false, cancellationToken);
        try
        {
            var (response, isStale) = await node.CallAsync(method, request, deadline, cancellationToken);
            return (new PlacementAnswer<TResponse>((TResponse)response, node.Address, Attempts: 1), isStale);
        }
        catch (RpcException failure) when (ShouldRepeat(request, failure.StatusCode))
        {
            node = await GetNodeAsync(forceProbe: true, cancellationToken);
            var (response, isStale) = await node.CallAsync(method, request, deadline, cancellationToken);
            return (new PlacementAnswer<TResponse>((TResponse)response, node.Address, Attempts: 2), isStale);
        }
    }

    /// <summary>Closes all connections, as the end of a process does. The next call starts anew.</summary>
    public void Disconnect()
    {
        current = null;
        CloseConnections();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Disconnect();
        probeLock.Dispose();
    }

    private static bool ShouldRepeat(IMessage request, StatusCode status)
    {
        var isAlwaysRepeated = request is HeartbeatRequest or RegisterWorkerRequest;
        var isNodeFailure = status is StatusCode.Unavailable or StatusCode.Internal;
        return isAlwaysRepeated || isNodeFailure;
    }

    private async Task<NodeConnection> GetNodeAsync(bool forceProbe, CancellationToken cancellationToken)
    {
        await probeLock.WaitAsync(cancellationToken);
        try
        {
            var node = current;
            if (forceProbe || node is null)
            {
                node = await ProbeAsync(cancellationToken);
            }

            current = node;
            return node;
        }
        finally
        {
            probeLock.Release();
        }
    }

    private async Task<NodeConnection> ProbeAsync(CancellationToken cancellationToken)
    {
        var isStartingWorker = isWorker && current is null;
        DateTime? sharedDeadline = isStartingWorker ? GetDeadline(WorkerStartTimeout) : null;
        foreach (var address in addresses)
        {
            var deadline = sharedDeadline ?? GetDeadline(SilentAddressTimeout);
            var node = isWorker
                ? await ProbeAsWorkerAsync(address, deadline, cancellationToken)
                : await ProbeAsGatewayAsync(address, deadline, cancellationToken);
            if (node is not null)
            {
                return node;
            }
        }

        throw new RpcException(new Status(StatusCode.Unavailable, "no address passed its probe"));
    }

    private async Task<NodeConnection?> ProbeAsGatewayAsync(string address, DateTime deadline, CancellationToken cancellationToken)
    {
        var node = connections.GetOrAdd(address, Connect);
        var request = new ListCollectionsRequest();
        var hasPassed = await node.TryCallAsync("ListCollections", request, deadline, cancellationToken);
        return hasPassed ? node : null;
    }

    private async Task<NodeConnection?> ProbeAsWorkerAsync(string address, DateTime deadline, CancellationToken cancellationToken)
    {
        var node = Connect(address);
        try
        {
            if (!await node.TryCallAsync("ListWorkers", new ListWorkersRequest(), deadline, cancellationToken))
            {
                return null;
            }

            // A worker keeps only the connection that passed the probe.
            CloseConnections();
            connections[address] = node;
            return node;
        }
        finally
        {
            // Close the new connection if its probe failed or was cancelled.
            var isKept = connections.GetValueOrDefault(address) == node;
            if (!isKept)
            {
                node.Dispose();
            }
        }
    }

    private void CloseConnections()
    {
        foreach (var address in connections.Keys)
        {
            if (connections.TryRemove(address, out var connection))
            {
                connection.Dispose();
            }
        }
    }

    private NodeConnection Connect(string address) => new(address, () => Interlocked.Increment(ref connectionCount));

    private DateTime GetDeadline(TimeSpan timeout) => (time.GetUtcNow() + timeout).UtcDateTime;
}
