using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Vectron.PlacementDriver.Testing.Faults;

/// <summary>
/// A proxy in front of one node's Raft port. It can add latency, limit bandwidth, drop data and break connections.
/// </summary>
public sealed class TcpProxy : IDisposable
{
    private const int MaxChunksInFlight = 256;

    private readonly TcpListener listener;
    private readonly int targetPort;
    private readonly CancellationTokenSource stopSource = new();
    private readonly ConcurrentDictionary<TcpClient, bool> connections = [];

    public TcpProxy(int listenPort, int targetPort)
    {
        this.targetPort = targetPort;
        listener = new TcpListener(IPAddress.Loopback, listenPort);
        listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>The latency added in each direction.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The bandwidth of each connection; 0 for no limit.</summary>
    public int BytesPerSecond { get; set; }

    /// <summary>Whether to drop the data that is sent to the node.</summary>
    public bool ShouldDropRequests { get; set; }

    /// <summary>Whether to drop the data that the node sends back.</summary>
    public bool ShouldDropResponses { get; set; }

    /// <summary>Whether to close each new connection immediately.</summary>
    public bool ShouldRefuseConnections { get; set; }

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
        var hasDroppedData = ShouldDropRequests || ShouldDropResponses;
        (Delay, BytesPerSecond, ShouldDropRequests, ShouldDropResponses, ShouldRefuseConnections) = (TimeSpan.Zero, 0, false, false, false);
        if (hasDroppedData)
        {
            BreakConnections();
        }
    }

    public void Dispose()
    {
        stopSource.Cancel();
        listener.Dispose();
        BreakConnections();
        stopSource.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await listener.AcceptTcpClientAsync(stopSource.Token);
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
        using var nodeConnection = new TcpClient { NoDelay = true };
        try
        {
            client.NoDelay = true;
            if (ShouldRefuseConnections)
            {
                return;
            }

            connections[client] = connections[nodeConnection] = true;
            await nodeConnection.ConnectAsync(IPAddress.Loopback, targetPort, stopSource.Token);
            var requestPump = PumpAsync(client.GetStream(), nodeConnection.GetStream(), () => ShouldDropRequests);
            var responsePump = PumpAsync(nodeConnection.GetStream(), client.GetStream(), () => ShouldDropResponses);
            await Task.WhenAny(requestPump, responsePump);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // One side has closed. The finally block closes the other.
        }
        finally
        {
            client.Dispose();
            connections.TryRemove(client, out _);
            connections.TryRemove(nodeConnection, out _);
        }
    }

    // Delayed data does not block the data behind it, so latency does not reduce bandwidth.
    private async Task PumpAsync(NetworkStream source, NetworkStream destination, Func<bool> shouldDrop)
    {
        var inFlight = Channel.CreateBounded<(byte[] Bytes, long Sent, TimeSpan Delay)>(MaxChunksInFlight);
        var deliveryTask = DeliverAsync(inFlight, destination, shouldDrop);
        var buffer = new byte[1 << 14];
        try
        {
            for (int bytesRead; (bytesRead = await source.ReadAsync(buffer, stopSource.Token)) > 0;)
            {
                await inFlight.Writer.WriteAsync((buffer[..bytesRead], Stopwatch.GetTimestamp(), Delay), stopSource.Token);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException or ChannelClosedException)
        {
            // One side or the test closed the connection.
        }

        inFlight.Writer.TryComplete();
        await deliveryTask;
    }

    private async Task DeliverAsync(Channel<(byte[] Bytes, long Sent, TimeSpan Delay)> inFlight, NetworkStream destination, Func<bool> shouldDrop)
    {
        try
        {
            await foreach (var (bytes, sentTimestamp, delay) in inFlight.Reader.ReadAllAsync(stopSource.Token))
            {
                var remainingDelay = delay - Stopwatch.GetElapsedTime(sentTimestamp);
                if (remainingDelay > TimeSpan.Zero)
                {
                    await Task.Delay(remainingDelay, stopSource.Token);
                }

                if (BytesPerSecond > 0)
                {
                    await Task.Delay(TimeSpan.FromSeconds((double)bytes.Length / BytesPerSecond), stopSource.Token);
                }

                if (!shouldDrop())
                {
                    await destination.WriteAsync(bytes, stopSource.Token);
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
            destination.Dispose();
        }
    }
}
