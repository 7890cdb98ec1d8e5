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
/// Lets requests for routes wait while <see cref="NewCollections"/> holds them back. Gateways ignore <c>ready</c>, and do
/// not repeat a write that reaches a worker before its shard does.
/// </summary>
internal sealed class FirstRoutes
{
    /// <summary>The most calls that wait on one node. Further calls get UNAVAILABLE, because a gateway would cache early routes.</summary>
    public const int MaxWaitingCalls = 1_000;

    /// <summary>How often a waiting call looks at the state.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>How long before its deadline a call stops waiting, so that the answer still arrives.</summary>
    public static readonly TimeSpan DeadlineMargin = TimeSpan.FromMilliseconds(300);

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
        // A gateway has one connection, which must keep streams free for its other lookups.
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
        newCollections.FindHold(snapshot, name) is var hold and not RouteHold.None ? WaitAsync(snapshot, name, hold, call) : new(snapshot);

    private async ValueTask<PlacementSnapshot> WaitAsync(PlacementSnapshot snapshot, string name, RouteHold hold, ServerCallContext call)
    {
        var startTimestamp = time.GetTimestamp();
        var limiter = limiters.FindRule(call.Method)?.Limiter;
        limiter?.Suspend();
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, gate.ClosingToken);
        var connectionId = call.GetHttpContext().Connection.Id ?? "";
        var mayWait = CountWaiting(connectionId, +1);
        try
        {
            if (!mayWait)
            {
                throw RpcStatus.Unavailable($"collection {QuotedText.Of(name)} is not ready, and too many calls are waiting for routes; try again in a few seconds");
            }

            while (hold != RouteHold.None && call.Deadline - time.GetUtcNow().UtcDateTime > DeadlineMargin)
            {
                await Task.Delay(PollInterval, time, cancellation.Token);
                snapshot = replication.Current;
                hold = newCollections.FindHold(snapshot, name);
            }
        }
        catch (OperationCanceledException) when (gate.IsClosed)
        {
            throw CallGate.CreateStoppingException();
        }
        finally
        {
            CountWaiting(connectionId, -1);
            limiter?.Enter();
            call.GetHttpContext().Features.Set(new WaitedFeature(time.GetElapsedTime(startTimestamp)));
        }

        if (hold == RouteHold.Starting)
        {
            call.ResponseTrailers.Add(RpcMetadata.Starting, "true");
        }

        return hold == RouteHold.DeletedShards
            ? throw RpcStatus.Unavailable(
                $"collection {QuotedText.Of(name)} is not ready: workers still run a deleted collection of that name; try again in a few seconds")
            : snapshot;
    }

    // Returns whether the node and the connection are within their limits.
    private bool CountWaiting(string connectionId, int change)
    {
        lock (sync)
        {
            waitingCount += change;
            var count = waitingByConnection[connectionId] = waitingByConnection.GetValueOrDefault(connectionId) + change;
            if (count == 0)
            {
                waitingByConnection.Remove(connectionId);
            }

            return waitingCount <= MaxWaitingCalls && count <= maxWaitingPerConnection;
        }
    }

    private sealed record WaitedFeature(TimeSpan Time);
}
