using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>
/// Connects a test's nodes through pipes instead of sockets, below HTTP/2 and gRPC. Nodes are identified by their
/// ports. As with TCP, bytes arrive in order, a partition delays them, and a loss ends the connection.
/// </summary>
internal sealed class MemoryNetwork(int seed = 0) : IConnectionListenerFactory
{
    private static readonly TimeSpan PartitionPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly Random random = new(seed);
    private readonly ConcurrentDictionary<int, Listener> listeners = new();
    private readonly ConcurrentDictionary<(int From, int To), bool> cuts = new();

    /// <summary>The minimum one-way latency.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The maximum random latency that is added to <see cref="Delay"/>.</summary>
    public TimeSpan Jitter { get; set; }

    /// <summary>How long it takes to resolve a name and connect.</summary>
    public TimeSpan ConnectTime { get; set; }

    /// <summary>The share of writes that are lost, together with their connection.</summary>
    public double Loss { get; set; }

    /// <summary>Blocks the traffic from one node to another.</summary>
    public void Cut(int from, int to) => cuts[(from, to)] = true;

    /// <summary>Removes all partitions.</summary>
    public void Heal() => cuts.Clear();

    public async ValueTask<Stream> DialAsync(int from, int to, CancellationToken cancellationToken)
    {
        await Task.Delay(ConnectTime, cancellationToken);
        await WaitWhileCutAsync(from, to, cancellationToken);
        await WaitWhileCutAsync(to, from, cancellationToken);
        var connection = new MemoryConnection();
        if (!listeners.TryGetValue(to, out var listener) || !listener.Waiting.Writer.TryWrite(connection))
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        _ = ForwardAsync(connection, connection.FromClient, connection.ToServer, from, to);
        _ = ForwardAsync(connection, connection.FromServer, connection.ToClient, to, from);
        return connection.Client;
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(listeners[((IPEndPoint)endpoint).Port] = new Listener(endpoint));

    private static async Task ReadAsync(PipeReader source, ChannelWriter<(byte[], Task)> inFlight, Func<Task> startDelay, CancellationToken closed)
    {
        try
        {
            for (var isOpen = true; isOpen;)
            {
                var read = await source.ReadAsync(closed);
                _ = inFlight.TryWrite((System.Buffers.BuffersExtensions.ToArray(read.Buffer), startDelay()));
                source.AdvanceTo(read.Buffer.End);
                isOpen = !read.IsCompleted;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The connection has ended.
        }

        inFlight.Complete();
    }

    private async Task ForwardAsync(MemoryConnection connection, PipeReader source, PipeWriter target, int from, int to)
    {
        var inFlight = Channel.CreateUnbounded<(byte[] Bytes, Task Arrival)>();
        var reading = ReadAsync(source, inFlight.Writer, () => Task.Delay(Delay + (Jitter * NextRandom())), connection.ConnectionClosed);
        try
        {
            await foreach (var (bytes, arrival) in inFlight.Reader.ReadAllAsync())
            {
                await arrival;
                await WaitWhileCutAsync(from, to, connection.ConnectionClosed);
                if (NextRandom() < Loss)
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
        await reading;
        await source.CompleteAsync();
        await target.CompleteAsync();
    }

    private async Task WaitWhileCutAsync(int from, int to, CancellationToken cancellationToken)
    {
        while (cuts.ContainsKey((from, to)))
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
        public Channel<ConnectionContext> Waiting { get; } = Channel.CreateUnbounded<ConnectionContext>();

        public EndPoint EndPoint => endPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
            await Waiting.Reader.WaitToReadAsync(cancellationToken) ? await Waiting.Reader.ReadAsync(cancellationToken) : null;

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

        public ValueTask DisposeAsync()
        {
            _ = Waiting.Writer.TryComplete();
            return ValueTask.CompletedTask;
        }
    }
}
