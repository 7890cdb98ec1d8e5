using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using PlacementService = Vectron.PlacementDriver.Protocol.V1.PlacementService;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Protects the node from connections that cause load without making calls. A connection that sends many control frames
/// is throttled, and a connection that floods the node is closed (see <see cref="Http2FrameLimiter"/>). If connections
/// from one address keep flooding the node, or keep ending early without an answered call, new connections from that
/// address are served with an increasing delay. Open connections are not affected, so other clients behind the same
/// address keep working.
/// </summary>
internal sealed class ConnectionGuard(RefusalLog refusals, TimeProvider time)
{
    // Tolerate harmless clients, such as port probes, which connect a few times a minute.
    private const double ToleratedStrikes = 20;
    private const double MaxStrikes = 120;
    private const double FloodStrikes = 20;
    private const int MaxRecords = 10_000;

    private static readonly TimeSpan MinUsefulLifetime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WaitPerStrike = TimeSpan.FromMilliseconds(50);

    // No well-behaved client exceeds its budget by this much.
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private static readonly PathString PlacementPath = "/" + PlacementService.Descriptor.FullName;

    private readonly ConcurrentDictionary<IPAddress, AddressRecord> records = new();

    /// <summary>Serves a connection, after a delay if earlier connections from the same address misbehaved.</summary>
    /// <param name="connection">A connection that carries HTTP/2 in plain text; TLS is already removed.</param>
    /// <param name="next">The rest of the connection pipeline.</param>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var clientAddress = AddressOf(connection.RemoteEndPoint);
        if (!await AdmitAfterDelayAsync(connection, clientAddress))
        {
            return;
        }

        var budget = new FrameBudget(time);
        var startedAt = time.GetTimestamp();
        connection.Features.Set(budget);
        connection.Transport = new MeteredPipe(
            new Http2FrameLimiter(connection.Transport.Input, budget, wait => PauseAsync(connection, clientAddress, wait)),
            new SentMeter(connection.Transport.Output, budget));
        try
        {
            await next(connection);
        }
        finally
        {
            if (budget.Answers == 0 && time.GetElapsedTime(startedAt) < MinUsefulLifetime)
            {
                RecordOf(clientAddress).Strike(1, time);
            }
        }
    }

    /// <summary>
    /// Credits a connection for each answered call. <see cref="RpcInterceptor"/> does this for calls to the placement
    /// service, because the interceptor already runs code at the end of those calls.
    /// </summary>
    public static Task CreditAsync(HttpContext context, RequestDelegate next) =>
        context.Request.Path.StartsWithSegments(PlacementPath, StringComparison.Ordinal) ? next(context) : CallAndCreditAsync(context, next);

    private static async Task CallAndCreditAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        context.Features.Get<FrameBudget>()?.RecordAnsweredCall();
    }

    private async Task PauseAsync(ConnectionContext connection, IPAddress clientAddress, TimeSpan wait)
    {
        if (wait > MaxPause)
        {
            RecordOf(clientAddress).Strike(FloodStrikes, time);
            refusals.Flood(connection.RemoteEndPoint);
            connection.Abort(new ConnectionAbortedException("the connection sends a flood of HTTP/2 frames that belong to no call"));
            return;
        }

        await Task.Delay(wait, time, connection.ConnectionClosed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<bool> AdmitAfterDelayAsync(ConnectionContext connection, IPAddress clientAddress)
    {
        if (!records.TryGetValue(clientAddress, out var record))
        {
            return true;
        }

        var wait = (record.StrikesAt(time) - ToleratedStrikes) * WaitPerStrike;
        if (wait <= TimeSpan.Zero)
        {
            return true;
        }

        refusals.Tarpit(connection.RemoteEndPoint);
        if (!record.TryStartWaiting())
        {
            connection.Abort();
            return false;
        }

        await Task.Delay(wait, time, connection.ConnectionClosed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        record.StopWaiting();
        return !connection.ConnectionClosed.IsCancellationRequested;
    }

    private AddressRecord RecordOf(IPAddress clientAddress)
    {
        if (records.Count >= MaxRecords)
        {
            RemoveExpiredRecords();
        }

        return records.GetOrAdd(clientAddress, static _ => new AddressRecord());
    }

    private void RemoveExpiredRecords()
    {
        foreach (var (address, record) in records)
        {
            if (record.StrikesAt(time) <= 0)
            {
                records.TryRemove(address, out _);
            }
        }

        if (records.Count >= MaxRecords)
        {
            records.Clear();
        }
    }

    // Treats an IPv6 /64 network as one address: a single client usually has a whole /64 network, with 2^64 addresses.
    private static IPAddress AddressOf(EndPoint? endpoint)
    {
        if (endpoint is not IPEndPoint { Address: var address })
        {
            return IPAddress.None;
        }

        if (address.IsIPv4MappedToIPv6)
        {
            return address.MapToIPv4();
        }

        var bytes = address.GetAddressBytes();
        bytes.AsSpan(Math.Min(bytes.Length, 8)).Clear();
        return new IPAddress(bytes);
    }

    private sealed class AddressRecord
    {
        private const double StrikeDecayPerSecond = 1;

        // Limits memory use: the data that delayed connections send stays buffered.
        private const int MaxWaiting = 16;

        private readonly Lock sync = new();
        private double strikes;
        private long lastStrikeAt;
        private int waiting;

        public double StrikesAt(TimeProvider time)
        {
            lock (sync)
            {
                return Math.Max(0, strikes - (time.GetElapsedTime(lastStrikeAt).TotalSeconds * StrikeDecayPerSecond));
            }
        }

        public void Strike(double count, TimeProvider time)
        {
            lock (sync)
            {
                strikes = Math.Min(MaxStrikes, StrikesAt(time) + count);
                lastStrikeAt = time.GetTimestamp();
            }
        }

        public bool TryStartWaiting()
        {
            lock (sync)
            {
                var hasRoom = waiting < MaxWaiting;
                waiting += hasRoom ? 1 : 0;
                return hasRoom;
            }
        }

        public void StopWaiting()
        {
            lock (sync)
            {
                waiting--;
            }
        }
    }

    private sealed record MeteredPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
