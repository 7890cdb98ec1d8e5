using System.Collections.Concurrent;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>
/// Buffers the worker heartbeats that needed no log entry, until the leader records many of them with one command. The
/// buffer is lost when leadership changes, so a new leader waits for heartbeats before it declares a worker silent.
/// This class is thread-safe.
/// </summary>
public sealed class BeatLedger
{
    /// <summary>
    /// The maximum number of workers in one command. It limits how long that command delays other commands.
    /// </summary>
    private const int MaxWorkersPerCommand = 4_096;

    /// <summary>
    /// The approximate limit on load data in one command. The command must reach each follower in one piece, well
    /// within an election timeout.
    /// </summary>
    private const int MaxBytesPerCommand = 3 << 20;

    /// <summary>Small changes of a worker's load are written only at every third interval.</summary>
    private const int IntervalsPerLoadWrite = 3;

    private const long LongestIntervalMs = 10_000;
    private const int IntervalsUntilUnhealthy = 3;

    private readonly ConcurrentDictionary<ulong, Worker> heard = new();
    private readonly ConcurrentDictionary<ulong, long> loadsWritten = new();

    /// <summary>
    /// How far a worker's stored heartbeat time may lag behind its latest heartbeat: a third of the unhealthy timeout,
    /// but at most 10 s.
    /// </summary>
    public static long IntervalMs(PlacementSnapshot state) =>
        Math.Min(state.Settings.UnhealthyAfterMs / IntervalsUntilUnhealthy, LongestIntervalMs);

    /// <summary>Whether the command is full, in which case more workers may be due.</summary>
    public static bool IsFull(RecordSteadyBeats beats) =>
        beats.WorkerIds.Length >= MaxWorkersPerCommand || beats.Loads.Sum(load => (long)load.EstimateBytes()) >= MaxBytesPerCommand;

    /// <summary>
    /// Checks whether a proposal is a steady heartbeat; see <see cref="SteadyHeartbeat.Evaluate"/>. A proposal with an
    /// idempotency key always goes through the log, because the key must be stored.
    /// </summary>
    /// <returns>The worker after its heartbeat; null when the proposal has to go through the log.</returns>
    public Worker? Evaluate(PlacementSnapshot state, Command command, IdempotencyKey? key, long unixMs) =>
        key is null && command is RecordHeartbeat heartbeat
            ? SteadyHeartbeat.Evaluate(state, heartbeat, heard.GetValueOrDefault(heartbeat.WorkerId), unixMs)
            : null;

    /// <summary>Records a worker's heartbeat. Call this before answering the worker.</summary>
    /// <param name="worker">The result of <see cref="Evaluate"/>.</param>
    /// <returns>The time of the worker's previous heartbeat, or null if this leader has received none.</returns>
    public long? Take(Worker worker)
    {
        var before = heard.GetValueOrDefault(worker.Id);
        heard[worker.Id] = worker;
        return before?.LastHeartbeatUnixMs;
    }

    /// <summary>
    /// Filters out the workers that only look silent because their latest heartbeat is still in this buffer. That
    /// heartbeat must be written first. A buffered heartbeat is ignored if it can no longer be written, because the
    /// worker has registered again or is already marked as silent.
    /// </summary>
    public ImmutableArray<SilentWorker> StillSilent(PlacementSnapshot state, ImmutableArray<SilentWorker> found) => found.RemoveAll(
        silent => heard.TryGetValue(silent.WorkerId, out var worker) && state.FindWorker(silent.WorkerId) is { } written && IsNewer(written, worker));

    /// <summary>
    /// Builds a command for the heartbeats that are due, starting with the workers whose stored time is oldest. Returns
    /// null if none is due.
    /// </summary>
    /// <param name="state">The current state.</param>
    /// <param name="unixMs">The current time of the cluster clock.</param>
    public RecordSteadyBeats? FindDue(PlacementSnapshot state, long unixMs)
    {
        var intervalMs = IntervalMs(state);
        var due = new List<(Worker Written, Worker Heard)>();
        foreach (var (id, worker) in heard)
        {
            if (state.FindWorker(id) is not { } written)
            {
                heard.TryRemove(id, out _);
                loadsWritten.TryRemove(id, out _);
            }
            else if (unixMs - written.LastHeartbeatUnixMs >= intervalMs && IsNewer(written, worker))
            {
                due.Add((written, worker));
            }
        }

        return due.Count == 0 ? null : Write(
            due.OrderBy(pair => pair.Written.LastHeartbeatUnixMs).Take(MaxWorkersPerCommand),
            unixMs,
            MaxBytesPerCommand,
            pair => unixMs - loadsWritten.GetValueOrDefault(pair.Heard.Id) >= intervalMs * IntervalsPerLoadWrite);
    }

    /// <summary>
    /// Builds a command for the heartbeats that must be written before these proposals. When a worker registers again,
    /// the state machine needs the last reported progress of its replicas.
    /// </summary>
    /// <returns>Null when there is nothing to write.</returns>
    public RecordSteadyBeats? FindNeededBy(PlacementSnapshot state, ImmutableArray<Proposal> proposals, long unixMs)
    {
        SortedDictionary<ulong, (Worker Written, Worker Heard)>? needed = null;
        foreach (var proposal in proposals)
        {
            if (proposal.Command is RegisterWorker register
                && state.WorkerIdsByRaftAddress.TryGetValue(register.RaftAddress, out var id)
                && heard.TryGetValue(id, out var worker)
                && state.FindWorker(id) is { } written
                && written.WithHeartbeatDataOf(worker) != written)
            {
                (needed ??= [])[id] = (written, worker);
            }
        }

        return needed is null ? null : Write(needed.Values, unixMs, long.MaxValue, _ => true);
    }

    private static bool IsNewer(Worker written, Worker heard) =>
        written.IsServing
        && heard.RegisteredUnixMs == written.RegisteredUnixMs && heard.LastHeartbeatUnixMs > written.LastHeartbeatUnixMs;

    // Adds workers in the given order until the command is full.
    private RecordSteadyBeats Write(
        IEnumerable<(Worker Written, Worker Heard)> workers, long unixMs, long room,
        Func<(Worker Written, Worker Heard), bool> writesAll)
    {
        var beats = new SortedDictionary<ulong, (long AgeMs, RenewedLoad? Load)>();
        foreach (var pair in workers.TakeWhile(_ => room > 0))
        {
            var all = writesAll(pair);
            var load = RenewedLoad.Find(pair.Written, pair.Heard, all);
            beats[pair.Heard.Id] = (Math.Max(0, unixMs - pair.Heard.LastHeartbeatUnixMs), load);
            room -= load?.EstimateBytes() ?? 0;
            if (all)
            {
                loadsWritten[pair.Heard.Id] = unixMs;
            }
        }

        return new RecordSteadyBeats(
            unixMs,
            [.. beats.Keys],
            [.. beats.Values.Select(beat => beat.AgeMs)],
            [.. beats.Values.Select(beat => beat.Load).OfType<RenewedLoad>()]);
    }
}
