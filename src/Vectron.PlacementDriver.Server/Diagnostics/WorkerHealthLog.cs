using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Logs changes in the workers' health, by comparing each cluster state with the previous one. If many workers change
/// at once, only the first few are named and the rest are counted.
/// </summary>
/// <param name="initialState">The initial state. Only changes after this state are logged.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class WorkerHealthLog(PlacementSnapshot initialState, TimeProvider time, ILogger logger)
    : IDisposable
{
    /// <summary>The maximum number of workers that are named per minute, for each status.</summary>
    public const int MaxNamedWorkersPerMinute = 20;

    // A status is the word that a line uses for a worker: the name of a WorkerHealth, or one of these three.
    private const string UnstableStatus = "unsteady";
    private const string SuspectStatus = "suspect";
    private const string DrainedStatus = "drained";

    private static readonly string UpStatus = HealthNames.Of(WorkerHealth.Up);

    // Each change is a line of its own, even if a worker repeats it.
    private readonly LogQuotas<string, object> quotas = new(
        MaxNamedWorkersPerMinute,
        time,
        (status, count, _) =>
        {
            var isGood = status == UpStatus || status == DrainedStatus;
            Log.MoreWorkers(logger, isGood ? LogLevel.Information : LogLevel.Warning, count, status);
        });

    // Workers that became unhealthy or suspect, and have not recovered yet. Comparing two consecutive states is not
    // enough to detect a recovery, because a restarted worker passes through Joining on its way to Up.
    private readonly HashSet<ulong> workerIdsAwaitingRecovery = [.. FindUnhealthyWorkerIds(initialState)];

    private PlacementSnapshot previousState = initialState;

    /// <summary>Explains a worker's health status; empty if the status needs no explanation.</summary>
    public static string ExplainHealth(Worker worker, long nowUnixMs) => HealthOf.Worker(worker) switch
    {
        WorkerHealth.Silent or WorkerHealth.Down => ExplainSilence(worker, nowUnixMs),
        WorkerHealth.Retired => "its disk was lost, replaced or decommissioned",
        WorkerHealth.Impaired => ExplainImpairment(worker),
        _ => "",
    };

    /// <summary>Logs the changes since the previous state.</summary>
    public void Update(PlacementSnapshot state)
    {
        foreach (var (previous, current) in state.Workers.FindChangesSince(previousState.Workers))
        {
            if (current is null)
            {
                HandleDeparture(previous!, state);
            }
            else
            {
                LogChanges(previous, current, state);
            }
        }

        previousState = state;
    }

    /// <inheritdoc/>
    public void Dispose() => quotas.Dispose();

    private static IEnumerable<ulong> FindUnhealthyWorkerIds(PlacementSnapshot state) =>
        state.Workers.Values.Where(worker => IsUnhealthy(HealthOf.Worker(worker))).Select(worker => worker.Id);

    private static bool IsUnhealthy(WorkerHealth health) => health is not (WorkerHealth.Up or WorkerHealth.Joining);

    private static string ExplainSilence(Worker worker, long nowUnixMs)
    {
        var silenceMs = Math.Max(0, nowUnixMs - worker.LastHeartbeatUnixMs);
        return $"no heartbeat for {silenceMs / 1000} s";
    }

    private static string ExplainImpairment(Worker worker)
    {
        var hungShardIds = worker.GetHungShardIds();
        return hungShardIds.IsEmpty
            ? "its data does not match the driver's state, so it gets empty assignment lists"
            : $"it has hung replicas ({hungShardIds.Count} of {worker.Shards.Count})";
    }

    private void HandleDeparture(Worker previous, PlacementSnapshot state)
    {
        // A retired worker without replicas leaves the worker list at once, so its retirement can be seen only among
        // the absent workers.
        var absentWorker = state.AbsentWorkers.GetValueOrDefault(previous.Id)?.Worker;
        if (previous.IsDraining || absentWorker is { IsDraining: true })
        {
            // Only an empty worker leaves the list, perhaps before its drain was seen to end.
            LogDrain(previous, previous);
        }

        if (absentWorker is { IsRetired: true })
        {
            LogChanges(previous, absentWorker, state);
        }

        workerIdsAwaitingRecovery.Remove(previous.Id);
    }

    // For a worker that has just registered, previous is null.
    private void LogChanges(Worker? previous, Worker worker, PlacementSnapshot state)
    {
        LogHealthOrSuspicionChange(previous, worker, state);
        WarnIfNewlyUnstable(previous, worker, state.ClockUnixMs);
        if (worker.IsDrained)
        {
            LogDrain(previous, worker);
        }
    }

    private void LogDrain(Worker? previous, Worker worker)
    {
        var isNews = previous is { IsRetired: false, IsDrained: false };
        if (isNews && quotas.TryReserveLine(DrainedStatus, new object()))
        {
            Log.WorkerDrained(logger, worker.Id, worker.GrpcAddress);
        }
    }

    private void LogHealthOrSuspicionChange(Worker? previous, Worker worker, PlacementSnapshot state)
    {
        var health = HealthOf.Worker(worker);
        var hasHealthChanged = previous is null || HealthOf.Worker(previous) != health;
        var wasSuspect = previous is { IsSuspect: true };
        if (IsUnhealthy(health) && hasHealthChanged)
        {
            workerIdsAwaitingRecovery.Add(worker.Id);
            Warn(worker, HealthNames.Of(health), ExplainHealth(worker, state.ClockUnixMs));
        }
        else if (worker.IsSuspect && !wasSuspect)
        {
            workerIdsAwaitingRecovery.Add(worker.Id);
            Warn(worker, SuspectStatus, "its connection has closed or its heartbeats are overdue, so routes avoid it");
        }
        else if (health == WorkerHealth.Up && !worker.IsSuspect)
        {
            LogIfRecovered(worker);
        }
    }

    private void LogIfRecovered(Worker worker)
    {
        var wasAwaitingRecovery = workerIdsAwaitingRecovery.Remove(worker.Id);
        if (!wasAwaitingRecovery)
        {
            return;
        }

        if (quotas.TryReserveLine(UpStatus, new object()))
        {
            Log.WorkerBack(logger, worker.Id, worker.GrpcAddress, worker.RaftAddress);
        }
    }

    private void WarnIfNewlyUnstable(Worker? previous, Worker worker, long nowUnixMs)
    {
        if (!worker.IsUnstableAt(nowUnixMs))
        {
            return;
        }

        var wasUnstable = previous is not null && previous.IsUnstableAt(nowUnixMs);
        if (!wasUnstable)
        {
            var restarts = worker.LastReturn!.Restarts;
            var reason = $"it has restarted {restarts} times in a row, and gets no new replicas until it is stable";
            Warn(worker, UnstableStatus, reason);
        }
    }

    private void Warn(Worker worker, string status, string reason)
    {
        if (quotas.TryReserveLine(status, new object()))
        {
            Log.WorkerTrouble(logger, worker.Id, worker.GrpcAddress, worker.RaftAddress, status, reason);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3230, LogLevel.Warning, "Worker {WorkerId} at {GrpcAddress} (raft {RaftAddress}) is {Status}: {Reason}")]
        public static partial void WorkerTrouble(ILogger logger, ulong workerId, string grpcAddress, string raftAddress, string status, string reason);

        [LoggerMessage(3231, LogLevel.Information, "Worker {WorkerId} at {GrpcAddress} (raft {RaftAddress}) is up again")]
        public static partial void WorkerBack(ILogger logger, ulong workerId, string grpcAddress, string raftAddress);

        [LoggerMessage(EventId = 3232, Message = "More workers ({Count}) changed to {Status}: see 'vectron-pd workers'")]
        public static partial void MoreWorkers(ILogger logger, LogLevel level, int count, string status);

        [LoggerMessage(3233, LogLevel.Information, "The drain of worker {WorkerId} at {GrpcAddress} is complete")]
        public static partial void WorkerDrained(ILogger logger, ulong workerId, string grpcAddress);
    }
}
