using System.Collections.Concurrent;
using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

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
    /// never committed. Both <see cref="Record"/> and <see cref="PrepareForLog"/> raise it, so a handler may see one
    /// heartbeat twice. Handlers run on several threads: they must be quick and must not throw.
    /// </summary>
    public event Action<RecordHeartbeat>? Received;

    /// <summary>How long heartbeats wait before they reach this buffer or the log.</summary>
    internal HeartbeatDelay Delay { get; } = new();

    /// <summary>Records that this node has refused a heartbeat under overload. Its sender is not known.</summary>
    public void RecordRefusal(long unixMs) => Delay.RecordRefusal(unixMs);

    /// <summary>
    /// The time up to which heartbeats have reached the leader. It is the given time, unless a node is overloaded.
    /// </summary>
    public long GetHeardUntilUnixMs(long unixMs) => unixMs - Delay.GetRecentMs(unixMs);

    /// <summary>
    /// How far a worker's stored heartbeat time may lag behind its latest heartbeat: a third of the unhealthy timeout,
    /// but at most 10 s.
    /// </summary>
    public static long GetWriteIntervalMs(PlacementSnapshot state) =>
        Math.Min(state.Settings.UnhealthyAfterMs / IntervalsPerUnhealthyTimeout, MaxIntervalMs);

    /// <summary>Whether the command is full, in which case more heartbeats may be waiting to be written.</summary>
    public static bool IsFull(RecordSteadyBeats heartbeats) => SteadyBeatsBuilder.IsFull(heartbeats);

    /// <summary>
    /// Returns the worker as a steady heartbeat would leave it, but records nothing. A steady heartbeat needs no log
    /// entry of its own; see <see cref="SteadyHeartbeat.Evaluate"/>. A proposal with an idempotency key is never
    /// steady, because the key must be stored.
    /// </summary>
    /// <returns>The worker with the heartbeat applied; null when the proposal has to go through the log.</returns>
    public Worker? Evaluate(PlacementSnapshot state, Command command, IdempotencyKey? key, long unixMs)
    {
        if (key is not null || command is not RecordHeartbeat heartbeat)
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
        candidates.RemoveAll(silent => FindPair(state, silent.WorkerId) is { HasLaterTimeToWrite: true });

    private StoredAndBufferedWorker? FindPair(PlacementSnapshot state, ulong workerId)
    {
        if (!buffered.TryGetValue(workerId, out var bufferedWorker))
        {
            return null;
        }

        var stored = state.FindWorker(workerId);
        return stored is null ? null : new StoredAndBufferedWorker(stored, bufferedWorker);
    }

    /// <summary>Replaces the time of a worker's last heartbeat if this buffer holds a later one.</summary>
    public SilentWorker WithLatestHeartbeat(SilentWorker silent)
    {
        if (!buffered.TryGetValue(silent.WorkerId, out var bufferedWorker))
        {
            return silent;
        }

        var latestUnixMs = Math.Max(silent.LastHeartbeatUnixMs, bufferedWorker.LastHeartbeatUnixMs);
        return silent with { LastHeartbeatUnixMs = latestUnixMs };
    }

    /// <summary>
    /// Updates proposals from this buffer just before they are appended, because the state machine cannot see the
    /// buffer. Also raises <see cref="Received"/> for each heartbeat among them.
    /// </summary>
    public ImmutableArray<Proposal> PrepareForLog(
        PlacementSnapshot state, ImmutableArray<Proposal> proposals, long unixMs)
    {
        RaiseReceived(proposals);
        var updated = DropSuspectsHeardSinceReport(proposals);
        return PrependDataOfReregisteringWorkers(state, updated, unixMs);
    }

    private void RaiseReceived(ImmutableArray<Proposal> proposals)
    {
        foreach (var proposal in proposals)
        {
            if (proposal.Command is RecordHeartbeat heartbeat)
            {
                Received?.Invoke(heartbeat);
            }
        }
    }

    // A report of suspects names each worker's last heartbeat. Another may have arrived since the report was proposed.
    private ImmutableArray<Proposal> DropSuspectsHeardSinceReport(ImmutableArray<Proposal> proposals)
    {
        var updated = proposals;
        for (var i = 0; i < proposals.Length; i++)
        {
            if (proposals[i].Command is MarkWorkersSuspect report && !report.Workers.IsDefault)
            {
                var stillSuspect = report.Workers.RemoveAll(HasSentHeartbeatSinceReport);
                updated = updated.SetItem(i, proposals[i] with { Command = new MarkWorkersSuspect(stillSuspect) });
            }
        }

        return updated;
    }

    private bool HasSentHeartbeatSinceReport(SilentWorker silent) =>
        WithLatestHeartbeat(silent).LastHeartbeatUnixMs > silent.LastHeartbeatUnixMs;

    // When a worker registers again, the state machine needs the progress that its replicas last reported. So the
    // worker's buffered data must reach the log before the registration does.
    private ImmutableArray<Proposal> PrependDataOfReregisteringWorkers(
        PlacementSnapshot state, ImmutableArray<Proposal> proposals, long unixMs)
    {
        SortedDictionary<ulong, StoredAndBufferedWorker>? workersToWrite = null;
        foreach (var proposal in proposals)
        {
            if (proposal.Command is RegisterWorker registration
                && state.WorkerIdsByRaftAddress.TryGetValue(registration.RaftAddress, out var workerId)
                && FindPair(state, workerId) is { HasUnwrittenData: true } pair)
            {
                workersToWrite ??= [];
                workersToWrite[pair.Stored.Id] = pair;
            }
        }

        if (workersToWrite is null)
        {
            return proposals;
        }

        var proposalId = Guid.CreateVersion7();
        var command = commandBuilder.BuildWithAllData(workersToWrite.Values, unixMs);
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
        var due = new List<StoredAndBufferedWorker>();
        foreach (var (id, bufferedWorker) in buffered)
        {
            if (state.FindWorker(id) is not { } stored)
            {
                buffered.TryRemove(id, out _);
                commandBuilder.Forget(id);
                continue;
            }

            var pair = new StoredAndBufferedWorker(stored, bufferedWorker);
            var storedAgeMs = unixMs - stored.LastHeartbeatUnixMs;
            if (storedAgeMs >= intervalMs && pair.HasLaterTimeToWrite)
            {
                due.Add(pair);
            }
        }

        if (due.Count == 0)
        {
            return null;
        }

        return commandBuilder.BuildWithinLimits(due, unixMs, intervalMs);
    }
}
