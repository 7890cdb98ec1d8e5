using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// A proxy in front of one node's raft port. It can add latency, limit bandwidth, drop data and break connections.
/// </summary>
internal sealed class TcpProxy : IDisposable
{
    private const int MaxChunksInFlight = 256;

    private readonly TcpListener listener;
    private readonly int target;
    private readonly CancellationTokenSource stopping = new();
    private readonly ConcurrentDictionary<TcpClient, bool> connections = [];

    public TcpProxy(int port, int target)
    {
        this.target = target;
        listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>The latency added in each direction.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The bandwidth of each connection; 0 for no limit.</summary>
    public int BytesPerSecond { get; set; }

    /// <summary>Drops the data that is sent to the node.</summary>
    public bool DropsRequests { get; set; }

    /// <summary>Drops the node's answers.</summary>
    public bool DropsAnswers { get; set; }

    /// <summary>Closes each new connection at once.</summary>
    public bool Refuses { get; set; }

    /// <summary>Closes all open connections.</summary>
    public void BreakConnections()
    {
        foreach (var connection in connections.Keys)
        {
            connection.Dispose();
        }
    }

    /// <summary>
    /// Ends all faults. If data was dropped, this also closes the connections, because their streams have gaps.
    /// </summary>
    public void Heal()
    {
        var hasDroppedData = DropsRequests || DropsAnswers;
        (Delay, BytesPerSecond, DropsRequests, DropsAnswers, Refuses) = (TimeSpan.Zero, 0, false, false, false);
        if (hasDroppedData)
        {
            BreakConnections();
        }
    }

    public void Dispose()
    {
        stopping.Cancel();
        listener.Dispose();
        BreakConnections();
        stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await listener.AcceptTcpClientAsync(stopping.Token);
                _ = ServeAsync(client);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The proxy was disposed.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var node = new TcpClient { NoDelay = true };
        try
        {
            client.NoDelay = true;
            if (Refuses)
            {
                return;
            }

            connections[client] = connections[node] = true;
            await node.ConnectAsync(IPAddress.Loopback, target, stopping.Token);
            var to = PumpAsync(client.GetStream(), node.GetStream(), () => DropsRequests);
            var responses = PumpAsync(node.GetStream(), client.GetStream(), () => DropsAnswers);
            await Task.WhenAny(to, responses);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // One side has closed. The finally block closes the other.
        }
        finally
        {
            client.Dispose();
            connections.TryRemove(client, out _);
            connections.TryRemove(node, out _);
        }
    }

    // Delayed data does not block the data behind it, so latency does not reduce bandwidth.
    private async Task PumpAsync(NetworkStream from, NetworkStream to, Func<bool> shouldDrop)
    {
        var inFlight = Channel.CreateBounded<(byte[] Bytes, long Sent, TimeSpan Delay)>(MaxChunksInFlight);
        var delivering = DeliverAsync(inFlight, to, shouldDrop);
        var buffer = new byte[1 << 14];
        try
        {
            for (int read; (read = await from.ReadAsync(buffer, stopping.Token)) > 0;)
            {
                await inFlight.Writer.WriteAsync((buffer[..read], Stopwatch.GetTimestamp(), Delay), stopping.Token);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException or ChannelClosedException)
        {
            // One side or the test closed the connection.
        }

        inFlight.Writer.TryComplete();
        await delivering;
    }

    private async Task DeliverAsync(Channel<(byte[] Bytes, long Sent, TimeSpan Delay)> inFlight, NetworkStream to, Func<bool> shouldDrop)
    {
        try
        {
            await foreach (var (bytes, sent, delay) in inFlight.Reader.ReadAllAsync(stopping.Token))
            {
                var wait = delay - Stopwatch.GetElapsedTime(sent);
                if (wait > TimeSpan.Zero)
                {
                    await Task.Delay(wait, stopping.Token);
                }

                if (BytesPerSecond > 0)
                {
                    await Task.Delay(TimeSpan.FromSeconds((double)bytes.Length / BytesPerSecond), stopping.Token);
                }

                if (!shouldDrop())
                {
                    await to.WriteAsync(bytes, stopping.Token);
                }
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // One side or the test closed the connection.
        }
        finally
        {
            inFlight.Writer.TryComplete();
            to.Dispose();
        }
    }
}
