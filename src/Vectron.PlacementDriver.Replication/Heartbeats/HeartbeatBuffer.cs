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
    /// Small changes in a worker's load are written only once every three intervals (see <see cref="GetWriteIntervalMs"/>).
    /// </summary>
    private const int IntervalsPerLoadWrite = 3;

    private const long MaxIntervalMs = 10_000;
    private const int IntervalsPerUnhealthyTimeout = 3;

    private readonly ConcurrentDictionary<ulong, Worker> buffered = new();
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
    public static bool IsFull(RecordSteadyBeats heartbeats) =>
        heartbeats.WorkerIds.Length >= MaxWorkersPerCommand || heartbeats.Loads.Sum(load => (long)load.EstimateBytes()) >= MaxBytesPerCommand;

    /// <summary>
    /// Checks whether a proposal is a steady heartbeat, which needs no log entry of its own; see
    /// <see cref="SteadyHeartbeat.Evaluate"/>. A proposal with an idempotency key always goes through the log, because
    /// the key must be stored.
    /// </summary>
    /// <returns>The worker with the heartbeat applied; null when the proposal has to go through the log.</returns>
    public Worker? Evaluate(PlacementSnapshot state, Command command, IdempotencyKey? key, long unixMs) =>
        key is null && command is RecordHeartbeat heartbeat
            ? SteadyHeartbeat.Evaluate(state, heartbeat, buffered.GetValueOrDefault(heartbeat.WorkerId), unixMs)
            : null;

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
    /// that has yet to be written. A buffered heartbeat does not count if the worker has since registered again or been
    /// marked as silent, because such a heartbeat can no longer be written.
    /// </summary>
    public ImmutableArray<SilentWorker> FilterStillSilent(
        PlacementSnapshot state, ImmutableArray<SilentWorker> candidates) =>
        candidates.RemoveAll(silent => HasUnwrittenHeartbeat(state, silent.WorkerId));

    /// <summary>Replaces the time of a worker's last heartbeat if this buffer holds a later one.</summary>
    public SilentWorker WithLatestHeartbeat(SilentWorker silent) =>
        buffered.TryGetValue(silent.WorkerId, out var worker) && worker.LastHeartbeatUnixMs > silent.LastHeartbeatUnixMs
            ? silent with { LastHeartbeatUnixMs = worker.LastHeartbeatUnixMs }
            : silent;

    /// <summary>
    /// Updates proposals with the buffered heartbeats just before they are appended, because the state machine cannot
    /// see this buffer. A worker that has sent a later heartbeat is removed from a <see cref="MarkWorkersSuspect"/>
    /// command. If a worker registers again, a proposal with its buffered heartbeat is put first, because the state
    /// machine needs the progress that the worker last reported for its replicas.
    /// </summary>
    public ImmutableArray<Proposal> PrepareForLog(PlacementSnapshot state, ImmutableArray<Proposal> proposals, long unixMs)
    {
        SortedDictionary<ulong, (Worker Stored, Worker Buffered)>? needed = null;
        for (var i = 0; i < proposals.Length; i++)
        {
            switch (proposals[i].Command)
            {
                case RecordHeartbeat heartbeat:
                    Received?.Invoke(heartbeat);
                    break;
                case MarkWorkersSuspect { Workers.IsDefault: false } report:
                    var stillSilent = report.Workers.RemoveAll(silent => WithLatestHeartbeat(silent) != silent);
                    proposals = proposals.SetItem(i, proposals[i] with { Command = new MarkWorkersSuspect(stillSilent) });
                    break;
                case RegisterWorker registration when FindUnwrittenData(state, registration.RaftAddress) is { } pair:
                    needed ??= [];
                    needed[pair.Stored.Id] = pair;
                    break;
            }
        }

        if (needed is null)
        {
            return proposals;
        }

        var proposalId = Guid.CreateVersion7();
        var command = BuildCommand(
            needed.Values, unixMs, remainingBytes: long.MaxValue, shouldIncludeFullLoad: _ => true);
        return proposals.Insert(0, new Proposal(proposalId, command));
    }

    /// <summary>
    /// Builds a command for the heartbeats that are due to be written, starting with the workers whose stored
    /// heartbeat time is oldest. Returns null if none is due.
    /// </summary>
    /// <param name="state">The current state.</param>
    /// <param name="unixMs">The current time of the cluster clock.</param>
    public RecordSteadyBeats? BuildDueCommand(PlacementSnapshot state, long unixMs)
    {
        var intervalMs = GetWriteIntervalMs(state);
        var due = new List<(Worker Stored, Worker Buffered)>();
        foreach (var (id, worker) in buffered)
        {
            if (state.FindWorker(id) is not { } stored)
            {
                buffered.TryRemove(id, out _);
                lastLoadWriteUnixMs.TryRemove(id, out _);
            }
            else if (unixMs - stored.LastHeartbeatUnixMs >= intervalMs && HasUnwrittenHeartbeat(stored, worker))
            {
                due.Add((stored, worker));
            }
        }

        return due.Count == 0 ? null : BuildCommand(
            due.OrderBy(pair => pair.Stored.LastHeartbeatUnixMs).Take(MaxWorkersPerCommand),
            unixMs,
            MaxBytesPerCommand,
            shouldIncludeFullLoad: pair =>
                unixMs - lastLoadWriteUnixMs.GetValueOrDefault(pair.Buffered.Id) >= intervalMs * IntervalsPerLoadWrite);
    }

    // Returns both versions of the worker at this address, if its buffered heartbeat has data that the state lacks.
    private (Worker Stored, Worker Buffered)? FindUnwrittenData(PlacementSnapshot state, string raftAddress)
    {
        if (!state.WorkerIdsByRaftAddress.TryGetValue(raftAddress, out var id))
        {
            return null;
        }

        if (!buffered.TryGetValue(id, out var worker) || state.FindWorker(id) is not { } stored)
        {
            return null;
        }

        return stored.WithHeartbeatDataOf(worker) != stored ? (stored, worker) : null;
    }

    private bool HasUnwrittenHeartbeat(PlacementSnapshot state, ulong workerId) =>
        buffered.TryGetValue(workerId, out var worker)
        && state.FindWorker(workerId) is { } stored
        && HasUnwrittenHeartbeat(stored, worker);

    private static bool HasUnwrittenHeartbeat(Worker stored, Worker buffered) =>
        stored.IsServing
        && buffered.RegisteredUnixMs == stored.RegisteredUnixMs && buffered.LastHeartbeatUnixMs > stored.LastHeartbeatUnixMs;

    // Adds workers in the given order until the command is full.
    private RecordSteadyBeats BuildCommand(
        IEnumerable<(Worker Stored, Worker Buffered)> workers, long unixMs, long remainingBytes,
        Func<(Worker Stored, Worker Buffered), bool> shouldIncludeFullLoad)
    {
        var heartbeats = new SortedDictionary<ulong, (long AgeMs, WorkerLoadUpdate? Load)>();
        foreach (var pair in workers)
        {
            if (remainingBytes <= 0)
            {
                break;
            }

            var isFullLoad = shouldIncludeFullLoad(pair);
            var load = WorkerLoadUpdate.Find(pair.Stored, pair.Buffered, isFullLoad);
            heartbeats[pair.Buffered.Id] = (Math.Max(0, unixMs - pair.Buffered.LastHeartbeatUnixMs), load);
            remainingBytes -= load?.EstimateBytes() ?? 0;
            if (isFullLoad)
            {
                lastLoadWriteUnixMs[pair.Buffered.Id] = unixMs;
            }
        }

        return new RecordSteadyBeats(
            unixMs,
            [.. heartbeats.Keys],
            [.. heartbeats.Values.Select(heartbeat => heartbeat.AgeMs)],
            [.. heartbeats.Values.Select(heartbeat => heartbeat.Load).OfType<WorkerLoadUpdate>()]);
    }
}
