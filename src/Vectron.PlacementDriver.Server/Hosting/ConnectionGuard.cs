using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Security;
using PlacementService = Vectron.PlacementDriver.Protocol.V1.PlacementService;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Protects the node from connections that cause load without making calls. A connection that sends many control frames
/// is throttled, and a connection that floods the node is closed (see <see cref="Http2FrameLimiter"/>). An address is
/// penalized for each flood, and for throttled connections on which no call was answered. If that keeps happening, new
/// connections from the address are served with an increasing delay. This delay does not apply to connections that are
/// already open, so other clients behind the same address keep working. A connection that merely ends without a call
/// is not penalized, because a proxy passes on hundreds of such connections during an outage.
/// </summary>
internal sealed class ConnectionGuard(RefusalLog refusalLog, TimeProvider time)
{
    // A strike is a penalty point against a client address; strikes decay over time. Some strikes are tolerated, because
    // many clients may share the address with one that misbehaves once.
    private const double ToleratedStrikes = 20;
    private const double MaxStrikes = 120;
    private const double StrikesPerFlood = 20;
    private const int MaxTrackedAddresses = 10_000;

    private static readonly TimeSpan DelayPerStrike = TimeSpan.FromMilliseconds(50);

    // A connection that exceeds its frame budget is paused. If the pause would be longer than this, the connection is
    // closed instead. No well-behaved client exceeds its budget by that much.
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private static readonly PathString PlacementPath = "/" + PlacementService.Descriptor.FullName;

    private readonly ConcurrentDictionary<IPAddress, AddressRecord> records = new();

    /// <summary>Serves a connection, after a delay if earlier connections from the same address misbehaved.</summary>
    /// <param name="connection">A connection that carries HTTP/2 in plain text; any TLS layer has already decrypted it.</param>
    /// <param name="next">The rest of the connection pipeline.</param>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var clientAddress = GetClientAddress(connection.RemoteEndPoint);
        if (!await AdmitAfterDelayAsync(connection, clientAddress))
        {
            return;
        }

        var budget = new FrameBudget(time);
        connection.Features.Set(budget);
        var frames = new Http2FrameLimiter(connection.Transport.Input, budget, delay => PauseOrAbortAsync(connection, clientAddress, budget, delay));
        connection.Transport = new MeteredPipe(frames, new CountingPipeWriter(connection.Transport.Output, budget));

        // A closed connection normally suggests that its worker has crashed, but not if the node asked to close it.
        // Kestrel cancels this token whichever side asks. If the client has sent no GOAWAY frame, the node asked.
        var closeRequested = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? CancellationToken.None;
        await using var registration = closeRequested.Register(() =>
        {
            if (!frames.HasReceivedGoAway)
            {
                connection.Features.Get<HeartbeatConnection>()?.Disregard();
            }
        });
        await next(connection);
    }

    /// <summary>
    /// Middleware that increases a connection's frame budget for each answered call. It skips calls to the placement
    /// service. For those, <see cref="RpcInterceptor"/> increases the budget, because it already runs code at the end
    /// of each call. That interceptor also wraps the admin service, so a unary admin call counts twice.
    /// </summary>
    public static Task AddFrameBudgetForCallAsync(HttpContext context, RequestDelegate next) =>
        context.Request.Path.StartsWithSegments(PlacementPath, StringComparison.Ordinal) ? next(context) : InvokeAndAddBudgetAsync(context, next);

    private static async Task InvokeAndAddBudgetAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        context.Features.Get<FrameBudget>()?.RecordAnsweredCall();
    }

    private async Task PauseOrAbortAsync(ConnectionContext connection, IPAddress clientAddress, FrameBudget budget, TimeSpan delay)
    {
        // A flood always earns strikes. A shorter pause earns strikes only if no call was answered on the connection.
        // Each connection has a fresh budget, so a client could otherwise avoid the limit by reconnecting.
        if (delay > MaxPause || budget.AnsweredCallCount == 0)
        {
            GetOrAddRecord(clientAddress).AddStrikes(StrikesPerFlood * Math.Min(1, delay / MaxPause), time);
        }

        if (delay > MaxPause)
        {
            refusalLog.Flood(connection.RemoteEndPoint);
            connection.Features.Get<HeartbeatConnection>()?.Disregard();
            var reason = new ConnectionAbortedException("the connection sends a flood of HTTP/2 frames that belong to no call");
            connection.Abort(reason);

            // Fail the read too. Otherwise the server would still start every call in the frames that were just read.
            throw reason;
        }

        await Task.Delay(delay, time, connection.ConnectionClosed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<bool> AdmitAfterDelayAsync(ConnectionContext connection, IPAddress clientAddress)
    {
        if (!records.TryGetValue(clientAddress, out var record))
        {
            return true;
        }

        var delay = (record.GetCurrentStrikes(time) - ToleratedStrikes) * DelayPerStrike;
        if (delay <= TimeSpan.Zero)
        {
            return true;
        }

        // Log that this connection is being delayed.
        refusalLog.Tarpit(connection.RemoteEndPoint);
        if (!record.TryStartWaiting())
        {
            connection.Abort();
            return false;
        }

        await Task.Delay(delay, time, connection.ConnectionClosed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        record.StopWaiting();
        return !connection.ConnectionClosed.IsCancellationRequested;
    }

    private AddressRecord GetOrAddRecord(IPAddress clientAddress)
    {
        if (records.Count >= MaxTrackedAddresses)
        {
            RemoveExpiredRecords();
        }

        return records.GetOrAdd(clientAddress, static _ => new AddressRecord());
    }

    private void RemoveExpiredRecords()
    {
        foreach (var (address, record) in records)
        {
            if (record.GetCurrentStrikes(time) <= 0)
            {
                records.TryRemove(address, out _);
            }
        }

        if (records.Count >= MaxTrackedAddresses)
        {
            records.Clear();
        }
    }

    // Treats an IPv6 /64 network as one address: a single client usually has a whole /64 network, with 2^64 addresses.
    private static IPAddress GetClientAddress(EndPoint? endpoint)
    {
        if (endpoint is not IPEndPoint { Address: var address })
        {
            return IPAddress.None;
        }

        if (address.IsIPv4MappedToIPv6)
        {
            return address.MapToIPv4();
        }

        // Keep the first eight bytes. An IPv4 address has only four, so it stays unchanged.
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(Math.Min(bytes.Length, 8)).Clear();
        return new IPAddress(bytes);
    }

    private sealed class AddressRecord
    {
        private const double StrikeDecayPerSecond = 1;

        // Limits memory use: while a connection waits, everything that its client sends stays in a buffer.
        private const int MaxWaitingConnections = 16;

        private readonly Lock sync = new();
        private double strikes;
        private long lastStrikeTimestamp;
        private int waitingCount;

        public double GetCurrentStrikes(TimeProvider time)
        {
            lock (sync)
            {
                return Math.Max(0, strikes - (time.GetElapsedTime(lastStrikeTimestamp).TotalSeconds * StrikeDecayPerSecond));
            }
        }

        public void AddStrikes(double count, TimeProvider time)
        {
            lock (sync)
            {
                strikes = Math.Min(MaxStrikes, GetCurrentStrikes(time) + count);
                lastStrikeTimestamp = time.GetTimestamp();
            }
        }

        public bool TryStartWaiting()
        {
            lock (sync)
            {
                var hasRoom = waitingCount < MaxWaitingConnections;
                waitingCount += hasRoom ? 1 : 0;
                return hasRoom;
            }
        }

        public void StopWaiting()
        {
            lock (sync)
            {
                waitingCount--;
            }
        }
    }

    private sealed record MeteredPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
