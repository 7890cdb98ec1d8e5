using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Server.Page;

namespace Vectron.PlacementDriver.Server.Health;

/// <summary>
/// Logs the workers whose health changes from one state to the next. If many workers change at once, only the first few
/// are named and the rest are counted.
/// </summary>
/// <param name="start">The initial state. Only changes after this state are logged.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The log.</param>
internal sealed partial class WorkerHealthLog(PlacementSnapshot start, TimeProvider time, ILogger logger)
{
    /// <summary>The maximum number of workers that are named per minute, for each status.</summary>
    public const int MaxNamed = 20;

    private const string Unsteady = "unsteady";

    private static readonly string Up = HealthNames.Of(WorkerHealth.Up);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SummaryDelay = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, int> loggedCounts = [];
    private readonly Dictionary<string, int> suppressedCounts = [];

    // Workers whose recovery is still to be logged. A restarted worker is Joining before it is Up.
    private readonly HashSet<ulong> unhealthyWorkerIds = [.. start.Workers.Values.Where(worker => IsUnhealthy(HealthOf.Worker(worker))).Select(worker => worker.Id)];

    private PlacementSnapshot previousState = start;
    private long windowStart = time.GetTimestamp();
    private long firstSuppressedAt;

    /// <summary>Explains a worker's health status; empty if the status needs no explanation.</summary>
    public static string Explain(Worker worker, long nowUnixMs) => HealthOf.Worker(worker) switch
    {
        WorkerHealth.Silent or WorkerHealth.Down => $"no heartbeat for {Math.Max(0, nowUnixMs - worker.LastHeartbeatUnixMs) / 1000} s",
        WorkerHealth.Retired => "its disk was lost or replaced",
        WorkerHealth.Impaired when worker.HungShards is { } hung => $"{hung.Count} of its {worker.Shards.Count} replicas hang",
        WorkerHealth.Impaired => "its data does not match the driver's state, so it gets empty lists",
        _ => "",
    };

    /// <summary>Logs the changes since the previous state.</summary>
    public void Update(PlacementSnapshot now)
    {
        if (time.GetElapsedTime(windowStart) >= Window)
        {
            loggedCounts.Clear();
            windowStart = time.GetTimestamp();
        }

        var (changed, removed) = SnapshotChanges.Between(previousState.Workers, now.Workers);

        // A retired worker without replicas leaves the list at once.
        foreach (var worker in changed.Concat(removed.Select(id => now.AbsentWorkers.GetValueOrDefault(id)?.Worker).OfType<Worker>().Where(absentWorker => absentWorker.IsRetired)))
        {
            LogChanges(previousState.Workers.GetValueOrDefault(worker.Id), worker, now);
        }

        unhealthyWorkerIds.ExceptWith(removed);
        previousState = now;
        if (suppressedCounts.Count > 0 && time.GetElapsedTime(firstSuppressedAt) >= SummaryDelay)
        {
            foreach (var (status, count) in suppressedCounts)
            {
                Log.MoreWorkers(logger, status == Up ? LogLevel.Information : LogLevel.Warning, count, status);
            }

            suppressedCounts.Clear();
        }
    }

    private static bool IsUnhealthy(WorkerHealth health) => health is not (WorkerHealth.Up or WorkerHealth.Joining);

    private void LogChanges(Worker? before, Worker worker, PlacementSnapshot now)
    {
        var health = HealthOf.Worker(worker);
        if (IsUnhealthy(health) && (before is null || HealthOf.Worker(before) != health))
        {
            unhealthyWorkerIds.Add(worker.Id);
            Warn(worker, HealthNames.Of(health), Explain(worker, now.ClockUnixMs));
        }
        else if (health == WorkerHealth.Up && unhealthyWorkerIds.Remove(worker.Id) && TryReserveLogLine(Up))
        {
            Log.WorkerBack(logger, worker.Id, worker.GrpcAddress, worker.RaftAddress);
        }

        if (worker.IsUnsteadyAt(now.ClockUnixMs) && before?.IsUnsteadyAt(now.ClockUnixMs) != true)
        {
            Warn(worker, Unsteady, $"it has restarted {worker.LastReturn!.Restarts} times in a row, and gets no new replicas until it has settled");
        }
    }

    private void Warn(Worker worker, string status, string reason)
    {
        if (TryReserveLogLine(status))
        {
            Log.WorkerTrouble(logger, worker.Id, worker.GrpcAddress, worker.RaftAddress, status, reason);
        }
    }

    private bool TryReserveLogLine(string status)
    {
        if (loggedCounts.GetValueOrDefault(status) < MaxNamed)
        {
            loggedCounts[status] = loggedCounts.GetValueOrDefault(status) + 1;
            return true;
        }

        firstSuppressedAt = suppressedCounts.Count == 0 ? time.GetTimestamp() : firstSuppressedAt;
        suppressedCounts[status] = suppressedCounts.GetValueOrDefault(status) + 1;
        return false;
    }

    private static partial class Log
    {
        [LoggerMessage(3230, LogLevel.Warning, "Worker {WorkerId} at {GrpcAddress} (raft {RaftAddress}) is {Status}: {Reason}")]
        public static partial void WorkerTrouble(ILogger logger, ulong workerId, string grpcAddress, string raftAddress, string status, string reason);

        [LoggerMessage(3231, LogLevel.Information, "Worker {WorkerId} at {GrpcAddress} (raft {RaftAddress}) is up again")]
        public static partial void WorkerBack(ILogger logger, ulong workerId, string grpcAddress, string raftAddress);

        [LoggerMessage(EventId = 3232, Message = "{Count} more workers are {Status}: see vectron-pd workers")]
        public static partial void MoreWorkers(ILogger logger, LogLevel level, int count, string status);
    }
}
