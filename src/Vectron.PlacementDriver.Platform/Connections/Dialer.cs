using System.Net;
using System.Net.Sockets;
using Step = Vectron.PlacementDriver.Platform.Connections.ConnectionProgress.Step;

namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>Opens TCP connections. The handler of every gRPC channel needs it as its connect callback.</summary>
/// <remarks>
/// Without a callback, the gRPC library manages the connections itself. It then backs off for up to two minutes after
/// failures. It can also hang for good if a connection is accepted and closed at once while another call needs one.
/// A proxy closes connections in this way when its target is down.
/// </remarks>
public static class Dialer
{
    /// <summary>
    /// The shortest delay between attempts that RFC 8305 recommends. Several must fit into a node's connect timeout.
    /// </summary>
    internal static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Connects to the server that a handler asks for, at a current address.</summary>
    public static ValueTask<Stream> DialAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        DialAsync(context.DnsEndPoint, NameResolver.WithoutFallback, new ConnectionProgress(), cancellationToken);

    /// <summary>Connects to a server, and records each step.</summary>
    public static async ValueTask<Stream> DialAsync(
        DnsEndPoint server, NameResolver resolver, ConnectionProgress progress, CancellationToken cancellationToken)
    {
        // With addresses to fall back on, the lookup cannot use up the time.
        var host = server.Host;
        progress.Record(resolver.HasAddresses(host) ? Step.Connection : Step.Lookup, host);
        var addresses = await resolver.ResolveAsync(host, cancellationToken).ConfigureAwait(false);

        progress.Record(resolver.LacksAnswer(host) ? Step.ConnectionToLastKnownAddress : Step.Connection, host);
        var connection = await DialAsync(addresses, server.Port, cancellationToken).ConfigureAwait(false);
        progress.Record(Step.Handshake, host);
        return connection;
    }

    /// <summary>Connects to a port at any of a server's addresses.</summary>
    public static ValueTask<Stream> DialAsync(IPAddress[] addresses, int port, CancellationToken cancellationToken)
    {
        var endpoints = addresses
            .Where(address => Socket.OSSupportsIPv6 || address.AddressFamily == AddressFamily.InterNetwork)
            .Select(address => new IPEndPoint(address, port));
        return ConnectToAnyAsync(endpoints, ConnectAsync, TimeProvider.System, cancellationToken);
    }

    /// <summary>
    /// Returns the first connection to any of a server's addresses, as in RFC 8305. The next attempt starts when one
    /// fails, or after <see cref="AttemptDelay"/>. Earlier attempts continue meanwhile.
    /// </summary>
    /// <remarks>
    /// A socket tries addresses too, but waits for each, and reports only the last error. An unusable address, such as
    /// ::1 without IPv6, would then hide that the server's port refuses connections.
    /// </remarks>
    /// <exception cref="SocketException">The host's last answer, or the first error if it never answered.</exception>
    internal static async ValueTask<Stream> ConnectToAnyAsync(
        IEnumerable<IPEndPoint> endpoints, Func<IPEndPoint, CancellationToken, Task<Stream>> connect,
        TimeProvider time, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var untried = new Queue<IPEndPoint>(AlternateFamilies(endpoints));
        var attempts = new List<Task<Stream>>();
        SocketException? failure = null;
        try
        {
            while (untried.Count > 0 || attempts.Count > 0)
            {
                if (untried.TryDequeue(out var endpoint))
                {
                    attempts.Add(connect(endpoint, race.Token));
                }

                var delay = untried.Count > 0 ? AttemptDelay : Timeout.InfiniteTimeSpan;
                if (await WaitForAnyAsync(attempts, delay, time).ConfigureAwait(false) is not { } ended)
                {
                    continue;
                }

                attempts.Remove(ended);
                try
                {
                    return await ended.ConfigureAwait(false);
                }
                catch (SocketException e)
                {
                    failure = HasHostAnswered(e) ? e : failure ?? e;
                }
            }
        }
        finally
        {
            await race.CancelAsync().ConfigureAwait(false);
            await CloseAsync(attempts).ConfigureAwait(false);
        }

        throw failure ?? new SocketException((int)SocketError.NoData);
    }

    // A firewall often drops a whole family, so the second attempt uses the other one.
    private static IEnumerable<IPEndPoint> AlternateFamilies(IEnumerable<IPEndPoint> endpoints) =>
        endpoints.GroupBy(endpoint => endpoint.AddressFamily)
            .SelectMany(family => family.Index())
            .OrderBy(each => each.Index)
            .Select(each => each.Item);

    // Returns null if no attempt ends within the delay.
    private static async Task<Task<Stream>?> WaitForAnyAsync(
        List<Task<Stream>> attempts, TimeSpan delay, TimeProvider time)
    {
        try
        {
            return await Task.WhenAny(attempts).WaitAsync(delay, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private static bool HasHostAnswered(SocketException failure) =>
        failure.SocketErrorCode is SocketError.ConnectionRefused or SocketError.ConnectionReset;

    // An attempt may have connected just before it was cancelled.
    private static async Task CloseAsync(List<Task<Stream>> cancelledAttempts)
    {
        foreach (var attempt in cancelledAttempts)
        {
            await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (attempt.IsCompletedSuccessfully)
            {
                var connection = await attempt.ConfigureAwait(false);
                await connection.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private static async Task<Stream> ConnectAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
