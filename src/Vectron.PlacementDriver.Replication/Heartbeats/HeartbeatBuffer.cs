using System.Collections.Concurrent;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>
/// Buffers the worker heartbeats that need no log entry of their own. The leader later writes many of them to the log
/// in one command. The buffer is lost when leadership changes, so a new leader waits for heartbeats before it declares
/// a worker silent. This class is thread-safe.
/// </summary>
public sealed class HeartbeatBuffer
{
    private const long MaxIntervalMs = 10_000;
    private const int IntervalsPerUnhealthyTimeout = 3;

    // Each worker with its latest steady heartbeat applied, by id. An entry stays after it is written to the log.
    private readonly ConcurrentDictionary<ulong, Worker> buffered = new();

    private readonly SteadyBeatsBuilder commandBuilder = new();

    /// <summary>
    /// Raised for every heartbeat that this node receives as the leader, even if the heartbeat is not buffered or is
    /// never committed. A heartbeat that is buffered and then goes through the log after all raises it twice. Handlers
    /// run on several threads: they must be quick and must not throw.
    /// </summary>
    public event Action<RecordHeartbeat>? Received;

    /// <summary>
    /// How far a worker's stored heartbeat time may lag behind its latest heartbeat: a third of the unhealthy timeout,
    /// but at most 10 s.
    /// </summary>
    public static long GetWriteIntervalMs(PlacementSnapshot state) =>
        Math.Min(state.Settings.UnhealthyAfterMs / IntervalsPerUnhealthyTimeout, MaxIntervalMs);

    /// <summary>Whether the command is full, in which case more heartbeats may be waiting to be written.</summary>
    public static bool IsFull(RecordSteadyBeats heartbeats) => SteadyBeatsBuilder.IsFull(heartbeats);

    /// <summary>
    /// Checks whether a proposal is a steady heartbeat, which needs no log entry of its own; see
    /// <see cref="SteadyHeartbeat.Evaluate"/>. A proposal with an idempotency key always goes through the log, because
    /// the key must be stored.
    /// </summary>
    /// <returns>The worker with the heartbeat applied; null when the proposal has to go through the log.</returns>
    public Worker? Evaluate(PlacementSnapshot state, Command command, IdempotencyKey? key, long unixMs)
    {
        if (key is not null)
        {
            return null;
        }

        if (command is not RecordHeartbeat heartbeat)
        {
            return null;
        }

        var bufferedWorker = buffered.GetValueOrDefault(heartbeat.WorkerId);
        return SteadyHeartbeat.Evaluate(state, heartbeat, bufferedWorker, unixMs);
    }

    /// <summary>Records a worker's heartbeat. Call this before answering the worker.</summary>
    /// <param name="heartbeat">The steady heartbeat.</param>
    /// <param name="worker">The result of <see cref="Evaluate"/>.</param>
    /// <returns>The time of the worker's previous heartbeat, or null if this leader has received none.</returns>
    public long? Record(RecordHeartbeat heartbeat, Worker worker)
    {
        Received?.Invoke(heartbeat);
        var previous = buffered.GetValueOrDefault(worker.Id);
        buffered[worker.Id] = worker;
        return previous?.LastHeartbeatUnixMs;
    }

    /// <summary>
    /// Takes workers that seem silent in the state, and leaves out those whose latest heartbeat is only waiting in this
    /// buffer to be written.
    /// </summary>
    public ImmutableArray<SilentWorker> FilterStillSilent(
        PlacementSnapshot state, ImmutableArray<SilentWorker> candidates) =>
        candidates.RemoveAll(silent => FindVersions(state, silent.WorkerId) is { HasHeartbeatToWrite: true });

    private WorkerVersions? FindVersions(PlacementSnapshot state, ulong workerId)
    {
        if (!buffered.TryGetValue(workerId, out var bufferedWorker))
        {
            return null;
        }

        var stored = state.FindWorker(workerId);
        return stored is null ? null : new WorkerVersions(stored, bufferedWorker);
    }

    /// <summary>Replaces the time of a worker's last heartbeat if this buffer holds a later one.</summary>
    public SilentWorker WithLatestHeartbeat(SilentWorker silent)
    {
        if (!buffered.TryGetValue(silent.WorkerId, out var worker))
        {
            return silent;
        }

        var latestUnixMs = Math.Max(silent.LastHeartbeatUnixMs, worker.LastHeartbeatUnixMs);
        return silent with { LastHeartbeatUnixMs = latestUnixMs };
    }

    /// <summary>
    /// Corrects proposals just before they are appended, because the state machine cannot see this buffer. Also raises
    /// <see cref="Received"/> for each heartbeat among the proposals.
    /// </summary>
    public ImmutableArray<Proposal> PrepareForLog(PlacementSnapshot state, ImmutableArray<Proposal> proposals, long unixMs)
    {
        SortedDictionary<ulong, WorkerVersions>? reregisteringWorkers = null;
        for (var i = 0; i < proposals.Length; i++)
        {
            switch (proposals[i].Command)
            {
                case RecordHeartbeat heartbeat:
                    Received?.Invoke(heartbeat);
                    break;
                case MarkWorkersSuspect report when !report.Workers.IsDefault:
                    // The report names each worker's last heartbeat. Another may have arrived since it was proposed.
                    var stillSilent = report.Workers.RemoveAll(HasSentHeartbeatSinceReport);
                    var corrected = proposals[i] with { Command = new MarkWorkersSuspect(stillSilent) };
                    proposals = proposals.SetItem(i, corrected);
                    break;
                case RegisterWorker registration:
                    // When a worker registers again, the state machine needs the progress that its replicas last
                    // reported. So what this buffer holds of the worker is written ahead of the proposals.
                    if (FindWorkerWithUnwrittenData(state, registration.RaftAddress) is { } worker)
                    {
                        reregisteringWorkers ??= [];
                        reregisteringWorkers[worker.Stored.Id] = worker;
                    }

                    break;
            }
        }

        if (reregisteringWorkers is null)
        {
            return proposals;
        }

        var proposalId = Guid.CreateVersion7();
        var command = commandBuilder.BuildWithAllData(reregisteringWorkers.Values, unixMs);
        return proposals.Insert(0, new Proposal(proposalId, command));
    }

    private bool HasSentHeartbeatSinceReport(SilentWorker silent) =>
        WithLatestHeartbeat(silent).LastHeartbeatUnixMs > silent.LastHeartbeatUnixMs;

    private WorkerVersions? FindWorkerWithUnwrittenData(PlacementSnapshot state, string raftAddress)
    {
        if (!state.WorkerIdsByRaftAddress.TryGetValue(raftAddress, out var workerId))
        {
            return null;
        }

        if (FindVersions(state, workerId) is not { } worker)
        {
            return null;
        }

        return worker.HasUnwrittenData ? worker : null;
    }

    /// <summary>
    /// Builds a command for the heartbeats that are due to be written, starting with the workers whose stored
    /// heartbeat time is oldest. Returns null if none is due. Also forgets the workers that the state no longer has.
    /// </summary>
    /// <param name="state">The current state.</param>
    /// <param name="unixMs">The current time of the cluster clock.</param>
    public RecordSteadyBeats? BuildDueCommand(PlacementSnapshot state, long unixMs)
    {
        var intervalMs = GetWriteIntervalMs(state);
        var due = new List<WorkerVersions>();
        foreach (var (id, bufferedWorker) in buffered)
        {
            if (state.FindWorker(id) is not { } stored)
            {
                buffered.TryRemove(id, out _);
                commandBuilder.Forget(id);
                continue;
            }

            var worker = new WorkerVersions(stored, bufferedWorker);
            var storedAgeMs = unixMs - stored.LastHeartbeatUnixMs;
            if (storedAgeMs >= intervalMs && worker.HasHeartbeatToWrite)
            {
                due.Add(worker);
            }
        }

        if (due.Count == 0)
        {
            return null;
        }

        return commandBuilder.BuildWithinLimits(due, unixMs, intervalMs);
    }
}
