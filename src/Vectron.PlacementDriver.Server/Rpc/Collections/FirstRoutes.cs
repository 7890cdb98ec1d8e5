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
/// <remarks>
/// A <see cref="RouteHold"/> says why the routes are held back: workers are starting the shards, or still run the
/// shards of a deleted collection with the same name. If the hold lasts until a call's deadline is near, the call gets
/// the routes with a warning in the first case, and UNAVAILABLE in the second.
/// </remarks>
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
    // allow a call only 10 s, so the first 3 s of the wait are spent in CreateCollection. At most 9 s then remain for
    // the request for routes.
    private static readonly TimeSpan CreationPause = TimeSpan.FromSeconds(3);

    private readonly NewCollections newCollections;
    private readonly IReplicationHost replication;
    private readonly AdmissionLimiters limiters;
    private readonly CallGate gate;
    private readonly TimeProvider time;
    private readonly int maxWaitingPerConnection;

    // The numbers of waiting calls, by connection and in total. AddWaiter and RemoveWaiter change both under the lock.
    private readonly Lock sync = new();
    private readonly Dictionary<string, int> waitingByConnection = [];
    private int waitingCount;

    public FirstRoutes(
        NewCollections newCollections, IReplicationHost replication, AdmissionLimiters limiters, CallGate gate,
        PlacementDriverOptions options, IMeterFactory meters, TimeProvider time)
    {
        this.newCollections = newCollections;
        this.replication = replication;
        this.limiters = limiters;
        this.gate = gate;
        this.time = time;

        // Waiting calls may use four fifths of a connection's streams. A gateway has only one connection, and needs the
        // remaining streams for its other lookups.
        maxWaitingPerConnection = Math.Max(options.MaxStreams * 4 / 5, 1);
        meters.Create(ServerMetrics.MeterName).CreateObservableGauge(
            "vectron.pd.rpc.waiting_for_routes",
            () => WaitingCount,
            unit: "{call}",
            description: "Calls that wait for the first routes of a new collection.");
    }

    /// <summary>The number of calls that are waiting.</summary>
    public int WaitingCount => Volatile.Read(ref waitingCount);

    /// <summary>Returns how long a call has waited here. That time is not the node's latency.</summary>
    public static TimeSpan GetWaitedTime(ServerCallContext call)
    {
        var waited = call.GetHttpContext().Features.Get<WaitedFeature>();
        return waited?.Time ?? TimeSpan.Zero;
    }

    /// <summary>Returns the state from which to answer a request for a collection's routes.</summary>
    /// <param name="snapshot">The state that the call has read. Every later state is linearizable too.</param>
    /// <param name="name">The collection.</param>
    /// <param name="call">The call.</param>
    /// <exception cref="RpcException">UNAVAILABLE: the routes would still lead to deleted vectors, too many calls wait, or the node is stopping.</exception>
    public ValueTask<PlacementSnapshot> WaitAsync(PlacementSnapshot snapshot, string name, ServerCallContext call) =>
        newCollections.FindHold(snapshot, name) == RouteHold.None
            ? new(snapshot)
            : WaitForRoutesAsync(name, call);

    /// <summary>
    /// Delays the answer to a committed creation while workers still run a deleted collection of the same name. This
    /// shortens the wait of the next request for routes. The pause never fails the call.
    /// </summary>
    public async Task PauseCreationAsync(string name, ServerCallContext call)
    {
        if (PollRoutes(name).Hold == RouteHold.DeletedShards)
        {
            await PollWhileAsync(name, hold => hold == RouteHold.DeletedShards, CreationPause, call);
        }
    }

    private async ValueTask<PlacementSnapshot> WaitForRoutesAsync(string name, ServerCallContext call)
    {
        var result = await PollWhileAsync(name, hold => hold != RouteHold.None, maxWait: TimeSpan.MaxValue, call);
        if (result is not { } lastPoll)
        {
            // The caller has cancelled, the node is stopping, or too many calls wait.
            call.CancellationToken.ThrowIfCancellationRequested();
            if (gate.IsClosed)
            {
                throw CallGate.CreateStoppingException();
            }

            throw CreateRetryError(name, "is not ready, and too many calls are waiting for routes");
        }

        // If a hold remains, the wait has ended because the call's deadline is near.
        if (lastPoll.Hold == RouteHold.DeletedShards)
        {
            // Searches would find the deleted vectors.
            throw CreateRetryError(name, "is not ready: workers still run a deleted collection of that name");
        }

        if (lastPoll.Hold == RouteHold.Starting)
        {
            // The routes are returned anyway. The trailer warns that writes may still fail.
            call.ResponseTrailers.Add(RpcMetadata.Starting, "true");
        }

        return lastPoll.Snapshot;
    }

    private static RpcException CreateRetryError(string name, string problem) =>
        RpcStatus.Unavailable($"collection {QuotedText.Of(name)} {problem}; try again in a few seconds");

    /// <summary>Polls a collection's routes until there is no need to wait, or the time is up.</summary>
    /// <returns>The last poll. Null if too many calls wait, the caller cancels, or the node stops.</returns>
    private async Task<Poll?> PollWhileAsync(
        string name, Func<RouteHold, bool> shouldWait, TimeSpan maxWait, ServerCallContext call)
    {
        var startTimestamp = time.GetTimestamp();
        var timeLeft = call.Deadline - time.GetUtcNow().UtcDateTime - DeadlineMargin;
        var timeLimit = timeLeft < maxWait ? timeLeft : maxWait;

        // The call waits for workers, not for this node, so load shedding must not count it as in flight meanwhile.
        var limiter = limiters.FindRule(call.Method)?.Limiter;
        limiter?.Suspend();
        using var cancellation =
            CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, gate.ClosingToken);
        var connectionId = call.GetHttpContext().Connection.Id ?? "";
        var waiters = AddWaiter(connectionId);
        try
        {
            var areTooManyWaiting = waiters.OnNode > MaxWaitingCalls || waiters.OnConnection > maxWaitingPerConnection;
            if (areTooManyWaiting)
            {
                return null;
            }

            var poll = PollRoutes(name);
            while (shouldWait(poll.Hold) && time.GetElapsedTime(startTimestamp) < timeLimit)
            {
                await Task.Delay(PollInterval, time, cancellation.Token);
                poll = PollRoutes(name);
            }

            return poll;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        finally
        {
            RemoveWaiter(connectionId);
            limiter?.Enter(); // Ends the suspension.
            call.GetHttpContext().Features.Set(new WaitedFeature(time.GetElapsedTime(startTimestamp)));
        }
    }

    private Poll PollRoutes(string name)
    {
        var snapshot = replication.Current;
        return new Poll(snapshot, newCollections.FindHold(snapshot, name));
    }

    // Returns the numbers of waiting calls, including the new call.
    private (int OnNode, int OnConnection) AddWaiter(string connectionId)
    {
        lock (sync)
        {
            waitingCount++;
            var waitingOnConnection = waitingByConnection.GetValueOrDefault(connectionId) + 1;
            waitingByConnection[connectionId] = waitingOnConnection;
            return (waitingCount, waitingOnConnection);
        }
    }

    private void RemoveWaiter(string connectionId)
    {
        lock (sync)
        {
            waitingCount--;
            waitingByConnection[connectionId]--;
            if (waitingByConnection[connectionId] == 0)
            {
                waitingByConnection.Remove(connectionId);
            }
        }
    }

    private readonly record struct Poll(PlacementSnapshot Snapshot, RouteHold Hold);

    private sealed record WaitedFeature(TimeSpan Time);
}
