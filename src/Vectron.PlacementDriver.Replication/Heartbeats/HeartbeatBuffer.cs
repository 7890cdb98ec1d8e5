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
    /// <summary>
    /// The maximum number of workers in one command. It limits how long that command delays other commands.
    /// </summary>
    private const int MaxWorkersPerCommand = 4_096;

    /// <summary>
    /// The approximate limit on the total size of the workers' load updates in one command. The command must reach each
    /// follower in one piece, well within an election timeout.
    /// </summary>
    private const int MaxBytesPerCommand = 3 << 20;

    /// <summary>
    /// Minor changes in a worker's load are written only once in this many write intervals.
    /// </summary>
    private const int IntervalsPerLoadWrite = 3;

    private const long MaxIntervalMs = 10_000;
    private const int IntervalsPerUnhealthyTimeout = 3;

    // Each worker with its latest steady heartbeat applied, by id. An entry stays after it is written to the log.
    private readonly ConcurrentDictionary<ulong, Worker> buffered = new();

    // When a command last included even the minor changes of a worker's load, by worker id. BuildCommand sets it.
    private readonly ConcurrentDictionary<ulong, long> lastLoadWriteUnixMs = new();

    /// <summary>
    /// Raised for every heartbeat that this node receives as the leader, even if the heartbeat is not buffered or is
    /// never committed. It may be raised twice for one heartbeat. Handlers run on several threads: they must be quick
    /// and must not throw.
    /// </summary>
    public event Action<RecordHeartbeat>? Received;

    /// <summary>
    /// How far a worker's stored heartbeat time may lag behind its latest heartbeat: a third of the unhealthy timeout,
    /// but at most 10 s.
    /// </summary>
    public static long GetWriteIntervalMs(PlacementSnapshot state) =>
        Math.Min(state.Settings.UnhealthyAfterMs / IntervalsPerUnhealthyTimeout, MaxIntervalMs);

    /// <summary>Whether the command is full, in which case more heartbeats may be waiting to be written.</summary>
    public static bool IsFull(RecordSteadyBeats heartbeats)
    {
        if (heartbeats.WorkerIds.Length >= MaxWorkersPerCommand)
        {
            return true;
        }

        var loadBytes = heartbeats.Loads.Sum(load => (long)load.EstimateBytes());
        return loadBytes >= MaxBytesPerCommand;
    }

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
    /// Returns the candidates that really are silent. A candidate is left out if this buffer holds a heartbeat from it
    /// that has yet to be written.
    /// </summary>
    public ImmutableArray<SilentWorker> FilterStillSilent(
        PlacementSnapshot state, ImmutableArray<SilentWorker> candidates) =>
        candidates.RemoveAll(silent => HasUnwrittenHeartbeat(state, silent.WorkerId));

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
    /// Corrects proposals just before they are appended, because the state machine cannot see this buffer. A worker
    /// with a newer heartbeat here is not marked as suspect. A worker that registers again has its buffered heartbeat
    /// written first. Also raises <see cref="Received"/> for each heartbeat among the proposals.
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
                    var stillSilent = report.Workers.RemoveAll(HasSentLaterHeartbeat);
                    var corrected = proposals[i] with { Command = new MarkWorkersSuspect(stillSilent) };
                    proposals = proposals.SetItem(i, corrected);
                    break;
                case RegisterWorker registration:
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

        // When a worker registers again, the state machine needs the progress that the worker last reported for its
        // replicas. So the buffered heartbeats of such workers go first.
        var proposalId = Guid.CreateVersion7();
        var command = BuildCommand(
            reregisteringWorkers.Values, unixMs, maxBytes: long.MaxValue, shouldIncludeMinorChanges: _ => true);
        return proposals.Insert(0, new Proposal(proposalId, command));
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
                lastLoadWriteUnixMs.TryRemove(id, out _);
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

        var oldestFirst = due.OrderBy(worker => worker.Stored.LastHeartbeatUnixMs).Take(MaxWorkersPerCommand);
        return BuildCommand(
            oldestFirst,
            unixMs,
            MaxBytesPerCommand,
            shouldIncludeMinorChanges: workerId => IsLoadWriteDue(workerId, unixMs, intervalMs));
    }

    private bool HasUnwrittenHeartbeat(PlacementSnapshot state, ulong workerId) =>
        FindVersions(state, workerId) is { HasHeartbeatToWrite: true };

    private bool HasSentLaterHeartbeat(SilentWorker silent) =>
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

        var storedAfterWrite = worker.Stored.WithHeartbeatDataOf(worker.Buffered);
        var hasUnwrittenData = storedAfterWrite != worker.Stored;
        return hasUnwrittenData ? worker : null;
    }

    private WorkerVersions? FindVersions(PlacementSnapshot state, ulong workerId)
    {
        if (!buffered.TryGetValue(workerId, out var bufferedWorker))
        {
            return null;
        }

        var stored = state.FindWorker(workerId);
        return stored is null ? null : new WorkerVersions(stored, bufferedWorker);
    }

    private bool IsLoadWriteDue(ulong workerId, long unixMs, long intervalMs)
    {
        var sinceLastWriteMs = unixMs - lastLoadWriteUnixMs.GetValueOrDefault(workerId);
        return sinceLastWriteMs >= intervalMs * IntervalsPerLoadWrite;
    }

    // Adds workers in the given order until the command is full.
    private RecordSteadyBeats BuildCommand(
        IEnumerable<WorkerVersions> workers, long unixMs, long maxBytes, Func<ulong, bool> shouldIncludeMinorChanges)
    {
        var heartbeats = new SortedDictionary<ulong, (long AgeMs, WorkerLoadUpdate? Load)>();
        var loadBytes = 0L;
        foreach (var worker in workers)
        {
            if (loadBytes >= maxBytes)
            {
                break;
            }

            var workerId = worker.Buffered.Id;
            var includesMinorChanges = shouldIncludeMinorChanges(workerId);
            var load = WorkerLoadUpdate.Find(worker.Stored, worker.Buffered, includesMinorChanges);
            var ageMs = Math.Max(0, unixMs - worker.Buffered.LastHeartbeatUnixMs);
            heartbeats[workerId] = (ageMs, load);
            if (load is not null)
            {
                loadBytes += load.EstimateBytes();
            }

            if (includesMinorChanges)
            {
                lastLoadWriteUnixMs[workerId] = unixMs;
            }
        }

        var agesMs = heartbeats.Values.Select(heartbeat => heartbeat.AgeMs);

        // A load is null if it has no change to write. OfType leaves those out.
        var loads = heartbeats.Values.Select(heartbeat => heartbeat.Load).OfType<WorkerLoadUpdate>();
        return new RecordSteadyBeats(unixMs, WorkerIds: [.. heartbeats.Keys], AgesMs: [.. agesMs], Loads: [.. loads]);
    }

    /// <summary>One worker as the replicated state has it, and as this buffer has it.</summary>
    private readonly record struct WorkerVersions(Worker Stored, Worker Buffered)
    {
        public bool HasHeartbeatToWrite
        {
            get
            {
                // A heartbeat can no longer be written once its worker has stopped serving or has registered again.
                var isSameRegistration = Buffered.RegisteredUnixMs == Stored.RegisteredUnixMs;
                var canBeWritten = Stored.IsServing && isSameRegistration;
                return canBeWritten && Buffered.LastHeartbeatUnixMs > Stored.LastHeartbeatUnixMs;
            }
        }
    }
}
