using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Times the log's synchronous writes, which run one at a time. Slow writes are reported in a warning, a metric and the
/// node's status.
/// </summary>
internal sealed class DiskMonitor(ReplicationOptions options, TimeProvider time, ILogger logger)
{
    // A single slow write happens on any busy machine.
    private const int MinSlowWrites = 3;
    private const int BlockedThreadReserve = 4;
    private const long NotWriting = long.MinValue;

    private static readonly TimeSpan ReportWindow = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PauseBetweenWarnings = TimeSpan.FromMinutes(1);

    private readonly Queue<(long At, TimeSpan Took)> slowWrites = new();
    private long writeStartedAt = NotWriting;
    private long? warnedAt;

    /// <summary>
    /// A message if the current write has taken far longer than the append deadline; otherwise empty.
    /// </summary>
    public string Stall => Volatile.Read(ref writeStartedAt) is not NotWriting and var since && time.GetElapsedTime(since) is var waited
        && waited > options.Timings.Append * 2
            ? string.Create(CultureInfo.InvariantCulture, $"the disk has not finished a write to the log for {waited.TotalSeconds:F0} s")
            : "";

    /// <summary>A message if several writes in the last few minutes were slow; otherwise empty.</summary>
    public string SlowWritesMessage
    {
        get
        {
            lock (slowWrites)
            {
                return slowWrites.Count == MinSlowWrites && time.GetElapsedTime(slowWrites.Peek().At) <= ReportWindow
                    ? string.Create(
                        CultureInfo.InvariantCulture,
                        $"recent writes to the log took up to {slowWrites.Max(write => write.Took).TotalMilliseconds:F0} ms, and should take less than {options.Timings.SlowWrite.TotalMilliseconds:F0} ms")
                    : "";
            }
        }
    }

    /// <summary>Called before a write.</summary>
    public void Begin()
    {
        Volatile.Write(ref writeStartedAt, time.GetTimestamp());
        options.BeforeLogWrite?.Invoke();
    }

    /// <summary>Called after that write.</summary>
    public void End()
    {
        var duration = time.GetElapsedTime(Interlocked.Exchange(ref writeStartedAt, NotWriting));
        if (duration <= options.Timings.SlowWrite)
        {
            return;
        }

        ReplicationMetrics.SlowWrites.Add(1);
        ReserveThreads();
        var now = time.GetTimestamp();
        lock (slowWrites)
        {
            slowWrites.Enqueue((now, duration));
            if (slowWrites.Count > MinSlowWrites)
            {
                _ = slowWrites.Dequeue();
            }
        }

        if (warnedAt is not { } last || time.GetElapsedTime(last, now) >= PauseBetweenWarnings)
        {
            warnedAt = now;
            StorageLog.SlowWrite(logger, (long)duration.TotalMilliseconds, (long)options.Timings.SlowWrite.TotalMilliseconds);
        }
    }

    // A write blocks a pool thread, and so does each caller that waits for it. On a machine with few cores, no thread
    // would be left to answer the other nodes.
    private static void ReserveThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out var ports);
        _ = ThreadPool.SetMinThreads(Math.Max(workers, Environment.ProcessorCount + BlockedThreadReserve), ports);
    }
}
