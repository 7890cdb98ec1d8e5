using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>
/// Connects a test's nodes through pipes instead of sockets. HTTP/2 and gRPC run on top of these pipes. Nodes are
/// identified by their ports. As with TCP, bytes arrive in order, and a partition delays them. If any bytes are lost,
/// the connection closes.
/// </summary>
internal sealed class MemoryNetwork(int seed = 0) : IConnectionListenerFactory
{
    private static readonly TimeSpan PartitionPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly Random random = new(seed);
    private readonly ConcurrentDictionary<int, Listener> listeners = new();
    private readonly ConcurrentDictionary<(int From, int To), bool> blockedLinks = new();
    private readonly ConcurrentDictionary<MemoryConnection, (int From, int To)> connections = new();

    /// <summary>The minimum one-way latency.</summary>
    public TimeSpan Latency { get; set; }

    /// <summary>The maximum random latency that is added to <see cref="Latency"/>.</summary>
    public TimeSpan Jitter { get; set; }

    /// <summary>How long it takes to resolve a name and connect.</summary>
    public TimeSpan ConnectDelay { get; set; }

    /// <summary>The fraction of writes that are lost, from 0 to 1. A lost write closes its connection.</summary>
    public double LossRate { get; set; }

    /// <summary>Awaited with both ports before each connection. It may throw, as a firewall or DNS would.</summary>
    public Func<int, int, Task> BeforeConnect { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Closes the connections that one node has opened to another.</summary>
    public void ResetConnections(int fromPort, int toPort)
    {
        foreach (var (connection, _) in connections.ToArray().Where(entry => entry.Value == (fromPort, toPort)))
        {
            connection.Abort();
        }
    }

    /// <summary>Blocks the traffic from one node to another.</summary>
    public void BlockTraffic(int fromPort, int toPort) => blockedLinks[(fromPort, toPort)] = true;

    /// <summary>Removes all partitions.</summary>
    public void Heal() => blockedLinks.Clear();

    public async ValueTask<Stream> ConnectAsync(int fromPort, int toPort, CancellationToken cancellationToken)
    {
        await BeforeConnect(fromPort, toPort).WaitAsync(cancellationToken);
        await Task.Delay(ConnectDelay, cancellationToken);
        await WaitWhileBlockedAsync(fromPort, toPort, cancellationToken);
        await WaitWhileBlockedAsync(toPort, fromPort, cancellationToken);
        var connection = new MemoryConnection();
        if (!listeners.TryGetValue(toPort, out var listener) || !listener.PendingConnections.Writer.TryWrite(connection))
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        connections[connection] = (fromPort, toPort);
        _ = ForwardAsync(connection, connection.FromClient, connection.ToServer, fromPort, toPort);
        _ = ForwardAsync(connection, connection.FromServer, connection.ToClient, toPort, fromPort);
        return connection.ClientStream;
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(listeners[((IPEndPoint)endpoint).Port] = new Listener(endpoint));

    private static async Task ReadAsync(PipeReader source, ChannelWriter<(byte[], Task)> inFlight, Func<Task> startDelay, CancellationToken connectionClosed)
    {
        try
        {
            for (var isOpen = true; isOpen;)
            {
                var result = await source.ReadAsync(connectionClosed);
                _ = inFlight.TryWrite((System.Buffers.BuffersExtensions.ToArray(result.Buffer), startDelay()));
                source.AdvanceTo(result.Buffer.End);
                isOpen = !result.IsCompleted;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The connection has ended.
        }

        inFlight.Complete();
    }

    private async Task ForwardAsync(MemoryConnection connection, PipeReader source, PipeWriter target, int fromPort, int toPort)
    {
        var inFlight = Channel.CreateUnbounded<(byte[] Bytes, Task Arrival)>();
        var readTask = ReadAsync(source, inFlight.Writer, () => Task.Delay(Latency + (Jitter * NextRandom())), connection.ConnectionClosed);
        try
        {
            await foreach (var (bytes, arrival) in inFlight.Reader.ReadAllAsync())
            {
                await arrival;
                await WaitWhileBlockedAsync(fromPort, toPort, connection.ConnectionClosed);
                if (NextRandom() < LossRate)
                {
                    break;
                }

                _ = await target.WriteAsync(bytes, connection.ConnectionClosed);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The connection has ended.
        }

        connection.Abort();
        _ = connections.TryRemove(connection, out _);
        await readTask;
        await source.CompleteAsync();
        await target.CompleteAsync();
    }

    private async Task WaitWhileBlockedAsync(int fromPort, int toPort, CancellationToken cancellationToken)
    {
        while (blockedLinks.ContainsKey((fromPort, toPort)))
        {
            await Task.Delay(PartitionPollInterval, cancellationToken);
        }
    }

    private double NextRandom()
    {
        lock (random)
        {
            return random.NextDouble();
        }
    }

    private sealed class Listener(EndPoint endPoint) : IConnectionListener
    {
        public Channel<ConnectionContext> PendingConnections { get; } = Channel.CreateUnbounded<ConnectionContext>();

        public EndPoint EndPoint => endPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
            await PendingConnections.Reader.WaitToReadAsync(cancellationToken) ? await PendingConnections.Reader.ReadAsync(cancellationToken) : null;

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

        public ValueTask DisposeAsync()
        {
            _ = PendingConnections.Writer.TryComplete();
            return ValueTask.CompletedTask;
        }
    }
}
