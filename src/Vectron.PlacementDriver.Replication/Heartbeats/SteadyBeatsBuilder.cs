using System.Collections.Concurrent;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>Builds the commands that write buffered heartbeats to the log. This class is thread-safe.</summary>
/// <remarks>
/// <para>A command has the time of each worker's heartbeat, and an update for each worker whose load has changed.
/// </para>
/// <para>A change is <em>minor</em> if it is too small to affect a decision; see <see cref="WorkerLoadUpdate.Find"/>.
/// Minor changes wait for several write intervals. Building a command that may include them restarts that wait, even if
/// the worker has no change or the command is never proposed.</para>
/// </remarks>
internal sealed class SteadyBeatsBuilder
{
    /// <summary>
    /// The maximum number of workers in one command. It limits how long that command delays other commands.
    /// </summary>
    private const int MaxWorkersPerCommand = 4_096;

    /// <summary>
    /// The approximate limit on the total size of the workers' load updates in one command. That is about 7,000
    /// replicas. Reads wait while the command is applied, so it must take only a few milliseconds.
    /// </summary>
    private const int MaxBytesPerCommand = 512 << 10;

    /// <summary>
    /// Minor changes in a worker's load are written only once in this many write intervals.
    /// </summary>
    private const int IntervalsPerMinorWrite = 3;

    // When each worker's wait for the next write of minor changes began, by worker id.
    private readonly ConcurrentDictionary<ulong, long> minorWaitStartUnixMs = new();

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

    /// <summary>Forgets a worker that the state no longer has.</summary>
    public void Forget(ulong workerId) => minorWaitStartUnixMs.TryRemove(workerId, out _);

    /// <summary>Builds a command with all data of all the workers. The caller limits their number.</summary>
    public RecordSteadyBeats BuildWithAllData(IEnumerable<StoredAndBufferedWorker> workers, long unixMs) =>
        Build(workers, unixMs, maxBytes: long.MaxValue, shouldIncludeMinorChanges: _ => true);

    /// <summary>Builds a command for as many workers as fit, starting with the oldest stored heartbeat.</summary>
    public RecordSteadyBeats BuildWithinLimits(
        IEnumerable<StoredAndBufferedWorker> workers, long unixMs, long writeIntervalMs)
    {
        var oldestFirst = workers.OrderBy(worker => worker.Stored.LastHeartbeatUnixMs).Take(MaxWorkersPerCommand);
        return Build(
            oldestFirst,
            unixMs,
            MaxBytesPerCommand,
            shouldIncludeMinorChanges: workerId => AreMinorChangesDue(workerId, unixMs, writeIntervalMs));
    }

    private bool AreMinorChangesDue(ulong workerId, long unixMs, long writeIntervalMs)
    {
        var waitedMs = unixMs - minorWaitStartUnixMs.GetValueOrDefault(workerId);
        return waitedMs >= writeIntervalMs * IntervalsPerMinorWrite;
    }

    // Adds workers in the given order until the command is full, and restarts the waits for minor changes.
    private RecordSteadyBeats Build(
        IEnumerable<StoredAndBufferedWorker> workers, long unixMs, long maxBytes,
        Func<ulong, bool> shouldIncludeMinorChanges)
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
                minorWaitStartUnixMs[workerId] = unixMs;
            }
        }

        var agesMs = heartbeats.Values.Select(heartbeat => heartbeat.AgeMs);

        // A load is null if it has no change to write. OfType leaves those out.
        var loads = heartbeats.Values.Select(heartbeat => heartbeat.Load).OfType<WorkerLoadUpdate>();
        return new RecordSteadyBeats(unixMs, WorkerIds: [.. heartbeats.Keys], AgesMs: [.. agesMs], Loads: [.. loads]);
    }
}
