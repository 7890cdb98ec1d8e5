using System.Diagnostics.Metrics;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Implements <c>-stale-routes</c>: without a leader, the node answers gateways' reads from its own state. It does so
/// only for a limited time after that state was last confirmed to be up to date. Only a linearizable read confirms the
/// state, so this service makes such a read periodically.
/// </summary>
internal sealed class StaleReads : BackgroundService
{
    private const long Never = long.MinValue;

    private static readonly TimeSpan ConfirmationInterval = TimeSpan.FromMilliseconds(500);

    private readonly IReplicationHost replication;
    private readonly TimeProvider time;
    private readonly TimeSpan maxAge;

    // When the last successful read of TryReadLinearizablyAsync began.
    private long confirmedTimestamp = Never;
    private long answerCount;

    public StaleReads(IReplicationHost replication, PlacementDriverOptions options, IMeterFactory meters, TimeProvider time)
    {
        this.replication = replication;
        this.time = time;
        maxAge = options.StaleRoutes;
        meters.Create(ServerMetrics.MeterName).CreateObservableCounter(
            "vectron.pd.rpc.stale_answers",
            () => Volatile.Read(ref answerCount),
            unit: "{call}",
            description: "Calls answered with stale routes for lack of a leader.");
    }

    /// <summary>Whether stale answers are turned on.</summary>
    public bool IsEnabled => maxAge > TimeSpan.Zero;

    /// <summary>Whether this node's own state may be used for stale answers now.</summary>
    public bool CanAnswer => IsEnabled && Age <= maxAge && replication.Role != RaftRole.Stopped;

    /// <summary>Whether stale answers are turned on, but this node cannot give any now.</summary>
    public bool IsUnavailable => IsEnabled && !CanAnswer;

    /// <summary>The time since the state was last known to be up to date; the maximum if it never was.</summary>
    public TimeSpan Age => Volatile.Read(ref confirmedTimestamp) switch
    {
        Never => TimeSpan.MaxValue,
        var timestamp => time.GetElapsedTime(timestamp),
    };

    /// <summary>Makes a linearizable read that does not wait for an election.</summary>
    /// <returns>Null if no leader confirmed the read.</returns>
    public async ValueTask<PlacementSnapshot?> TryReadLinearizablyAsync(CancellationToken cancellationToken)
    {
        if (replication.Role is not (RaftRole.Leader or RaftRole.Follower))
        {
            return null;
        }

        try
        {
            // The state is up to date as of the read's start, however long the read takes.
            var startTimestamp = time.GetTimestamp();

            // The deadline limits the wait for a leader, so a deadline of now means not to wait.
            var snapshot = await replication.ReadAsync(deadline: time.GetUtcNow().UtcDateTime, cancellationToken);
            Volatile.Write(ref confirmedTimestamp, startTimestamp);
            return snapshot;
        }
        catch (ReplicationException exception) when (exception.Kind == ReplicationFailure.Unavailable)
        {
            return null;
        }
    }

    /// <summary>Answers a call from this node's own state, and marks the answer as stale.</summary>
    /// <param name="call">The call.</param>
    /// <param name="answer">Builds the response. To refuse the call, it sets the call's status.</param>
    /// <returns>Null if this node's state gives no answer, so that the call must wait for a leader.</returns>
    public TResponse? TryAnswer<TResponse>(ServerCallContext call, Func<PlacementSnapshot, TResponse> answer)
        where TResponse : class
    {
        if (!CanAnswer)
        {
            return null;
        }

        var age = Age;
        var snapshot = replication.Current;
        var response = answer(snapshot);
        var hasAnswerRefusedCall = call.Status.StatusCode != StatusCode.OK;
        if (hasAnswerRefusedCall)
        {
            // Undo the refusal, because the missing collection or replica may exist in a newer state.
            call.Status = Status.DefaultSuccess;
            return null;
        }

        AppliedIndexTrailer.Set(call, snapshot);
        var ageMs = (long)age.TotalMilliseconds;
        call.ResponseTrailers.Add(RpcMetadata.Stale, ageMs.ToString(CultureInfo.InvariantCulture));
        Interlocked.Increment(ref answerCount);
        return response;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (IsEnabled && !stoppingToken.IsCancellationRequested)
        {
            try
            {
                await TryReadLinearizablyAsync(stoppingToken);
            }
            catch (Exception exception) when (exception is OperationCanceledException or InvalidOperationException)
            {
                // Replication has stopped or failed, so the process is about to end.
            }

            await Task.Delay(ConfirmationInterval, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
