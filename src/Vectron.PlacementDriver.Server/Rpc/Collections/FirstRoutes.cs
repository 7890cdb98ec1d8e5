using System.Diagnostics.Metrics;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Shedding;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Delays requests for the routes of a new collection until the workers have started its shards.
/// <see cref="NewCollections"/> decides for how long. The delay is needed because gateways ignore the field
/// <c>ready</c>, and do not retry a write that a worker refused because it did not run the shard yet.
/// </summary>
internal sealed class FirstRoutes
{
    /// <summary>
    /// The maximum number of waiting calls on one node. Further calls get UNAVAILABLE rather than routes, because a
    /// gateway would cache routes that do not work yet.
    /// </summary>
    public const int MaxWaitingCalls = 1_000;

    /// <summary>How often a waiting call looks at the state.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    // A wait ends this long before the call's deadline: 300 ms for the answer to reach the caller, and 100 ms for the
    // last poll and a late timer.
    private static readonly TimeSpan DeadlineMargin = TimeSpan.FromMilliseconds(400);

    // If a collection reuses a deleted collection's name, its routes are held back for up to 12 s. Vectron's clients
    // allow a call only 10 s, so the first 3 s of the wait are spent in CreateCollection.
    private static readonly TimeSpan CreationPause = TimeSpan.FromSeconds(3);

    private readonly NewCollections newCollections;
    private readonly IReplicationHost replication;
    private readonly AdmissionLimiters limiters;
    private readonly CallGate gate;
    private readonly TimeProvider time;
    private readonly Dictionary<string, int> waitingByConnection = [];
    private readonly Lock sync = new();
    private readonly int maxWaitingPerConnection;
    private int waitingCount;

    public FirstRoutes(
        NewCollections newCollections, IReplicationHost replication, AdmissionLimiters limiters, CallGate gate,
        PlacementDriverOptions options, IMeterFactory meters, TimeProvider time)
    {
        // Waiting calls may use four fifths of a connection's streams. A gateway has only one connection, and needs the
        // remaining streams for its other lookups.
        maxWaitingPerConnection = Math.Max(options.MaxStreams * 4 / 5, 1);
        (this.newCollections, this.replication, this.limiters, this.gate, this.time) = (newCollections, replication, limiters, gate, time);
        meters.Create(ServerMetrics.MeterName).CreateObservableGauge(
            "vectron.pd.rpc.waiting_for_routes", () => WaitingCount, "{call}", "Calls that wait for the first routes of a new collection.");
    }

    /// <summary>The number of calls that are waiting.</summary>
    public int WaitingCount => Volatile.Read(ref waitingCount);

    /// <summary>Returns how long a call has waited here. That time is not the node's latency.</summary>
    public static TimeSpan GetWaitedTime(ServerCallContext call) => call.GetHttpContext().Features.Get<WaitedFeature>()?.Time ?? TimeSpan.Zero;

    /// <summary>Returns the state from which to answer a request for a collection's routes.</summary>
    /// <param name="snapshot">The state that the call has read. Every later state is linearizable too.</param>
    /// <param name="name">The collection.</param>
    /// <param name="call">The call.</param>
    /// <exception cref="RpcException">UNAVAILABLE: the routes would still lead to deleted vectors, too many calls wait, or the node is stopping.</exception>
    public ValueTask<PlacementSnapshot> WaitAsync(PlacementSnapshot snapshot, string name, ServerCallContext call) =>
        newCollections.FindHold(snapshot, name) == RouteHold.None
            ? new(snapshot)
            : WaitForRoutesAsync(snapshot, name, call);

    /// <summary>
    /// Delays the answer to a committed creation while workers still run a deleted collection of the same name. This
    /// shortens the wait of the next request for routes. The pause never fails the call.
    /// </summary>
    public async Task PauseCreationAsync(string name, ServerCallContext call)
    {
        if (IsHeld())
        {
            await TryWaitWhileAsync(IsHeld, CreationPause, call);
        }

        bool IsHeld() => newCollections.FindHold(replication.Current, name) == RouteHold.DeletedShards;
    }

    private async ValueTask<PlacementSnapshot> WaitForRoutesAsync(
        PlacementSnapshot snapshot, string name, ServerCallContext call)
    {
        // Each poll (IsHeld) updates hold and snapshot. If a hold remains after the wait, the call's deadline is near.
        var hold = RouteHold.None;
        if (!await TryWaitWhileAsync(IsHeld, limit: TimeSpan.MaxValue, call))
        {
            call.CancellationToken.ThrowIfCancellationRequested();
            throw gate.IsClosed
                ? CallGate.CreateStoppingException()
                : NotReady(", and too many calls are waiting for routes");
        }

        // Routes to shards that are still starting are returned with a trailer, although writes may fail. Routes are
        // refused while deleted shards run, because searches would find the deleted vectors.
        if (hold == RouteHold.Starting)
        {
            call.ResponseTrailers.Add(RpcMetadata.Starting, "true");
        }

        return hold == RouteHold.DeletedShards
            ? throw NotReady(": workers still run a deleted collection of that name")
            : snapshot;

        bool IsHeld()
        {
            snapshot = replication.Current;
            hold = newCollections.FindHold(snapshot, name);
            return hold != RouteHold.None;
        }

        RpcException NotReady(string reason) =>
            RpcStatus.Unavailable($"collection {QuotedText.Of(name)} is not ready{reason}; try again in a few seconds");
    }

    // Waits until the hold ends or the time is up, and returns true in both cases. Returns false if too many calls
    // wait, the caller cancels, or the node stops. Load shedding does not count the call between Suspend and Enter.
    private async Task<bool> TryWaitWhileAsync(Func<bool> isHeld, TimeSpan limit, ServerCallContext call)
    {
        var startTimestamp = time.GetTimestamp();
        var timeLeft = call.Deadline - time.GetUtcNow().UtcDateTime - DeadlineMargin;
        limit = timeLeft < limit ? timeLeft : limit;
        var limiter = limiters.FindRule(call.Method)?.Limiter;
        limiter?.Suspend();
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, gate.ClosingToken);
        var connectionId = call.GetHttpContext().Connection.Id ?? "";
        var mayWait = CountWaiting(connectionId, +1);
        try
        {
            while (mayWait && isHeld() && time.GetElapsedTime(startTimestamp) < limit)
            {
                await Task.Delay(PollInterval, time, cancellation.Token);
            }

            return mayWait;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        finally
        {
            CountWaiting(connectionId, -1);
            limiter?.Enter();
            call.GetHttpContext().Features.Set(new WaitedFeature(time.GetElapsedTime(startTimestamp)));
        }
    }

    // Adjusts the numbers of waiting calls. Returns whether the node and the connection are within their limits.
    private bool CountWaiting(string connectionId, int change)
    {
        lock (sync)
        {
            waitingCount += change;
            var count = waitingByConnection.GetValueOrDefault(connectionId) + change;
            waitingByConnection[connectionId] = count;
            if (count == 0)
            {
                waitingByConnection.Remove(connectionId);
            }

            return waitingCount <= MaxWaitingCalls && count <= maxWaitingPerConnection;
        }
    }

    private sealed record WaitedFeature(TimeSpan Time);
}
