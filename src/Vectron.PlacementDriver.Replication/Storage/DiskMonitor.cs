using System.Globalization;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Times the log's synchronous writes, which run one at a time. Slow writes are reported in a warning, a metric and the
/// node's status. The disk is not blamed for an interrupted write, whose thread mostly waited for a processor or the
/// garbage collector. The first slow write also gives the process's thread pool more threads, for good.
/// </summary>
internal sealed class DiskMonitor(ReplicationOptions options, TimeProvider time, ILogger logger)
{
    // A single slow write is normal on a busy machine, so the status reports only repeated slow writes.
    private const int MinSlowWritesToReport = 3;

    // How many pool threads may wait for a slow disk, in addition to one thread for each core.
    private const int BlockedThreadReserve = 4;

    private const long NotWriting = long.MinValue;

    private static readonly TimeSpan ReportWindow = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MinWarningInterval = TimeSpan.FromMinutes(1);

    // The latest slow writes, oldest first; at most MinSlowWritesToReport. The queue is also its own lock.
    private readonly Queue<(long Timestamp, TimeSpan Duration)> slowWrites = new();
    private readonly LogThrottle diskWarningThrottle = new(MinWarningInterval, time);
    private readonly LogThrottle pauseWarningThrottle = new(MinWarningInterval, time);
    private long writeStartTimestamp = NotWriting;
    private ThreadPauses pausesBeforeWrite;
    private long interruptedWriteCount;

    /// <summary>Measures the pauses of the writing thread. A test can replace it.</summary>
    public Func<ThreadPauses> MeasurePauses { get; init; } = ThreadPauses.Measure;

    /// <summary>How many writes were slow because their thread was kept from running.</summary>
    public long InterruptedWriteCount => Interlocked.Read(ref interruptedWriteCount);

    /// <summary>
    /// A message if the current write has taken more than twice the append timeout; otherwise empty.
    /// </summary>
    public string StallMessage
    {
        get
        {
            var startTimestamp = Volatile.Read(ref writeStartTimestamp);
            if (startTimestamp == NotWriting)
            {
                return "";
            }

            var elapsed = time.GetElapsedTime(startTimestamp);
            if (elapsed <= options.Timings.AppendTimeout * 2)
            {
                return "";
            }

            return string.Create(
                CultureInfo.InvariantCulture,
                $"the disk has not finished a write to the log for {elapsed.TotalSeconds:F0} s");
        }
    }

    /// <summary>A message if several writes in the last few minutes were slow; otherwise empty.</summary>
    public string SlowWritesMessage
    {
        get
        {
            lock (slowWrites)
            {
                if (slowWrites.Count < MinSlowWritesToReport)
                {
                    return "";
                }

                var ageOfOldest = time.GetElapsedTime(slowWrites.Peek().Timestamp);
                if (ageOfOldest > ReportWindow)
                {
                    return "";
                }

                var longestMs = slowWrites.Max(write => write.Duration).TotalMilliseconds;
                var limitMs = options.Timings.SlowWriteThreshold.TotalMilliseconds;
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"recent writes to the log took up to {longestMs:F0} ms, " +
                    $"and should take less than {limitMs:F0} ms");
            }
        }
    }

    /// <summary>Called before a write.</summary>
    public void BeginWrite()
    {
        pausesBeforeWrite = MeasurePauses();
        Volatile.Write(ref writeStartTimestamp, time.GetTimestamp());
        options.BeforeLogWrite?.Invoke(); // Lets a test slow down the disk.
    }

    /// <summary>Called after a write.</summary>
    public void EndWrite()
    {
        var startTimestamp = Interlocked.Exchange(ref writeStartTimestamp, NotWriting);
        var duration = time.GetElapsedTime(startTimestamp);
        if (duration <= options.Timings.SlowWriteThreshold)
        {
            return;
        }

        var paused = MeasurePauses().Since(pausesBeforeWrite);
        ReplicationMetrics.SlowWrites.Add(1);
        RaiseThreadPoolMinimum();
        var diskTime = duration - paused;
        if (diskTime > options.Timings.SlowWriteThreshold || diskTime > paused)
        {
            RecordSlowDisk(duration);
        }
        else
        {
            RecordInterruptedWrite(duration);
        }
    }

    private void RecordSlowDisk(TimeSpan duration)
    {
        lock (slowWrites)
        {
            slowWrites.Enqueue((time.GetTimestamp(), duration));
            if (slowWrites.Count > MinSlowWritesToReport)
            {
                _ = slowWrites.Dequeue();
            }
        }

        if (diskWarningThrottle.TryReserveLine())
        {
            var limit = options.Timings.SlowWriteThreshold;
            StorageLog.SlowWrite(logger, (long)duration.TotalMilliseconds, (long)limit.TotalMilliseconds);
        }
    }

    private void RecordInterruptedWrite(TimeSpan duration)
    {
        _ = Interlocked.Increment(ref interruptedWriteCount);
        if (pauseWarningThrottle.TryReserveLine())
        {
            StorageLog.InterruptedWrite(logger, (long)duration.TotalMilliseconds);
        }
    }

    // A write blocks a pool thread, and so does each caller that waits for it. Without extra threads, a machine with
    // few cores would have no thread left to answer the other nodes.
    private static void RaiseThreadPoolMinimum()
    {
        ThreadPool.GetMinThreads(out var workerThreads, out var completionPortThreads);
        var neededThreads = Environment.ProcessorCount + BlockedThreadReserve;
        _ = ThreadPool.SetMinThreads(Math.Max(workerThreads, neededThreads), completionPortThreads);
    }
}
