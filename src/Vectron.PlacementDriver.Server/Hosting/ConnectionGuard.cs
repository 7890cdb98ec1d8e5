using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Security;
using PlacementService = Vectron.PlacementDriver.Protocol.V1.PlacementService;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Protects the node from connections that cause load without making calls. Each connection has a
/// <see cref="FrameBudget"/> of HTTP/2 control frames, which grows with time and with answered calls. A connection that
/// exceeds its budget is paused. One that exceeds it by far (a flood) is closed.
/// </summary>
/// <remarks>
/// A client address that misbehaves collects strikes, which decay over time. Each strike beyond a tolerated number
/// delays the address's new connections further. Open connections are not delayed, so other clients behind the same
/// address keep working. A connection that merely ends without a call earns no strike, because a proxy passes on
/// hundreds of such connections during an outage.
/// </remarks>
internal sealed class ConnectionGuard(RefusalLog refusalLog, TimeProvider time)
{
    // Some strikes are tolerated, because many clients may share the address with one that misbehaves once.
    private const double ToleratedStrikes = 20;
    private const double MaxStrikes = 120;
    private const double StrikesPerFlood = 20;
    private const int MaxTrackedAddresses = 10_000;
    private const int IPv6NetworkBytes = 8;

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
        var isAdmitted = await AdmitAfterDelayAsync(connection, clientAddress);
        if (!isAdmitted)
        {
            return;
        }

        var budget = new FrameBudget(time);
        connection.Features.Set(budget);
        var input = new Http2FrameLimiter(
            connection.Transport.Input, budget, pause => PauseOrAbortAsync(connection, clientAddress, budget, pause));
        var output = new CountingPipeWriter(connection.Transport.Output, budget);
        connection.Transport = new MeteredPipe(input, output);

        // Kestrel cancels this token when either side asks to close the connection.
        var lifetime = connection.Features.Get<IConnectionLifetimeNotificationFeature>();
        var closeRequested = lifetime?.ConnectionClosedRequested ?? CancellationToken.None;
        await using var registration = closeRequested.Register(() => OnCloseRequested(connection, input));
        await next(connection);
    }

    /// <summary>Middleware that increases a connection's frame budget for each answered call.</summary>
    public static Task AddFrameBudgetForCallAsync(HttpContext context, RequestDelegate next)
    {
        var isPlacementCall = context.Request.Path.StartsWithSegments(PlacementPath, StringComparison.Ordinal);
        if (isPlacementCall)
        {
            // RpcInterceptor increases the budget for these calls, because it already runs code when they end.
            return next(context);
        }

        // Unary admin calls also pass RpcInterceptor, so they count twice.
        return InvokeAndAddBudgetAsync(context, next);
    }

    private static async Task InvokeAndAddBudgetAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        context.Features.Get<FrameBudget>()?.RecordAnsweredCall();
    }

    private static void OnCloseRequested(ConnectionContext connection, Http2FrameLimiter input)
    {
        // A client asks to close its connection with a GOAWAY frame.
        var isRequestedByNode = !input.HasReceivedGoAway;
        if (isRequestedByNode)
        {
            KeepWorkerFromSuspicion(connection);
        }
    }

    // A closed connection normally makes its worker suspect. That would be wrong if this node closes the connection.
    private static void KeepWorkerFromSuspicion(ConnectionContext connection) =>
        connection.Features.Get<HeartbeatConnection>()?.Disregard();

    private async Task PauseOrAbortAsync(
        ConnectionContext connection, IPAddress clientAddress, FrameBudget budget, TimeSpan pause)
    {
        var isFlood = pause > MaxPause;
        if (isFlood)
        {
            GetOrAddRecord(clientAddress).AddStrikes(StrikesPerFlood, time);
            refusalLog.Flood(connection.RemoteEndPoint);
            KeepWorkerFromSuspicion(connection);
            var reason = new ConnectionAbortedException("the connection sends a flood of HTTP/2 frames that belong to no call");
            connection.Abort(reason);

            // Fail the read too. Otherwise the server would still start every call in the frames that were just read.
            throw reason;
        }

        // Each connection has a fresh budget, so a client could avoid the limit by reconnecting. Therefore even a pause
        // earns strikes if no call was answered on the connection.
        if (budget.AnsweredCallCount == 0)
        {
            var fractionOfFlood = pause / MaxPause;
            GetOrAddRecord(clientAddress).AddStrikes(StrikesPerFlood * fractionOfFlood, time);
        }

        await WaitUnlessClosedAsync(connection, pause);
    }

    private async ValueTask<bool> AdmitAfterDelayAsync(ConnectionContext connection, IPAddress clientAddress)
    {
        if (!records.TryGetValue(clientAddress, out var record))
        {
            return true;
        }

        var excessStrikes = record.GetCurrentStrikes(time) - ToleratedStrikes;
        var delay = excessStrikes * DelayPerStrike;
        if (delay <= TimeSpan.Zero)
        {
            return true;
        }

        // Log that this connection is being delayed.
        refusalLog.Tarpit(connection.RemoteEndPoint);
        if (!record.TryStartWaiting())
        {
            // Too many connections from this address are already waiting.
            connection.Abort();
            return false;
        }

        await WaitUnlessClosedAsync(connection, delay);
        record.StopWaiting();
        return !connection.ConnectionClosed.IsCancellationRequested;
    }

    private ConfiguredTaskAwaitable WaitUnlessClosedAsync(ConnectionContext connection, TimeSpan delay) =>
        Task.Delay(delay, time, connection.ConnectionClosed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private AddressRecord GetOrAddRecord(IPAddress clientAddress)
    {
        if (records.Count >= MaxTrackedAddresses)
        {
            MakeRoomForRecord();
        }

        return records.GetOrAdd(clientAddress, static _ => new AddressRecord());
    }

    private void MakeRoomForRecord()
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
            // All tracked addresses still have strikes. Forget them anyway, to limit memory use.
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

        var bytes = address.GetAddressBytes();
        var isIPv6 = bytes.Length > IPv6NetworkBytes;
        if (isIPv6)
        {
            var hostPart = bytes.AsSpan(start: IPv6NetworkBytes);
            hostPart.Clear();
        }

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
                var decayedStrikes = time.GetElapsedTime(lastStrikeTimestamp).TotalSeconds * StrikeDecayPerSecond;
                return Math.Max(0, strikes - decayedStrikes);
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
                if (waitingCount >= MaxWaitingConnections)
                {
                    return false;
                }

                waitingCount++;
                return true;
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
