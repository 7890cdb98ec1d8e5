namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>
/// Notices when work waits long for a thread. A call's duration does not show this, because it is timed only from when
/// it first runs.
/// </summary>
internal sealed class ThreadPoolProbe(TimeSpan maxWait, TimeProvider time)
{
    private long lateCount;

    /// <summary>How many probes have waited too long.</summary>
    public long LateCount => Interlocked.Read(ref lateCount);

    /// <summary>Queues a probe behind the waiting work, if there is any.</summary>
    public void ProbeIfBusy()
    {
        if (ThreadPool.PendingWorkItemCount > 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(CountIfLate, time.GetTimestamp(), preferLocal: false);
        }
    }

    private void CountIfLate(long queuedTimestamp)
    {
        if (time.GetElapsedTime(queuedTimestamp) > maxWait)
        {
            _ = Interlocked.Increment(ref lateCount);
        }
    }
}
