namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Decides when to capture the state for a snapshot. Frequent snapshots keep the log short and restarts quick, but each
/// one rewrites the whole state.
/// </summary>
/// <param name="snapshots">The snapshots on disk.</param>
/// <param name="entriesPerSnapshot">The usual number of log entries between two snapshots.</param>
/// <param name="time">The clock.</param>
internal sealed class SnapshotSchedule(SnapshotStore snapshots, long entriesPerSnapshot, TimeProvider time)
{
    private const long Mebibyte = 1 << 20;
    private const long LargeSnapshotBytes = 16 * Mebibyte;
    private const long MaxLogBytesBeyondSnapshotSize = 16 * Mebibyte;

    private bool isRequested;

    // When the state was last captured, and how much was applied since.
    private long captureIndex;
    private long captureTimestamp = time.GetTimestamp();
    private long bytesSinceCapture;
    private TimeSpan applyTimeSinceCapture;

    // The background task that saves a snapshot records its result in these fields.
    private TimeSpan lastSaveDuration;
    private volatile string lastSaveProblem = string.Empty;
    private long failureTimestamp;

    /// <summary>Why the last snapshot could not be saved; empty if it succeeded. Any thread may read this.</summary>
    public string LastSaveProblem => lastSaveProblem;

    public bool HasLastSaveFailed => lastSaveProblem.Length > 0;

    private bool IsSnapshotLarge => snapshots.CurrentSizeBytes >= LargeSnapshotBytes;

    /// <summary>Asks for a snapshot, however little the log has grown.</summary>
    public void Request() => isRequested = true;

    public void AddLogBytes(long bytes) => bytesSinceCapture += bytes;

    public void AddApplyTime(TimeSpan duration) => applyTimeSinceCapture += duration;

    /// <summary>Measures the log's growth from this snapshot on, such as one that was just installed.</summary>
    public void RestartCountingAt(long snapshotIndex)
    {
        captureIndex = snapshotIndex;
        bytesSinceCapture = 0;
        applyTimeSinceCapture = TimeSpan.Zero;
    }

    public void RecordCapture(long index)
    {
        isRequested = false;
        captureTimestamp = time.GetTimestamp();
        RestartCountingAt(index);
    }

    public void RecordSuccess(TimeSpan saveDuration)
    {
        lastSaveDuration = saveDuration;
        lastSaveProblem = string.Empty;
    }

    public void RecordFailure(string problem)
    {
        Volatile.Write(ref failureTimestamp, time.GetTimestamp());
        lastSaveProblem = problem;
    }

    /// <summary>Whether to capture the state now. Call this only while no snapshot is being saved.</summary>
    public bool IsDue(long appliedIndex)
    {
        if (HasLastSaveFailed)
        {
            var retryDelay = TimeSpan.FromSeconds(5);
            return time.GetElapsedTime(Volatile.Read(ref failureTimestamp)) >= retryDelay;
        }

        if (HasReachedHardLogLimit())
        {
            return true;
        }

        var isWanted = isRequested
            || WouldReplayTakeTooLong()
            || ShouldRefreshLargeSnapshot()
            || HasLogGrownEnough(appliedIndex);

        // A new snapshot would force a follower that is catching up to start over, possibly forever on a slow link.
        // Only the hard limit above overrides this, because it protects the disk.
        return isWanted && !IsFollowerBehindSnapshot();
    }

    // Under load one entry holds thousands of commands, so the log is also limited in bytes. This limit keeps the
    // whole data directory, with its snapshots and old segments, below four times the snapshot size plus 64 MiB.
    private bool HasReachedHardLogLimit() =>
        bytesSinceCapture >= snapshots.CurrentSizeBytes + MaxLogBytesBeyondSnapshotSize;

    // A restart applies the entries since the last snapshot again. Just a few entries may place a million shards.
    private bool WouldReplayTakeTooLong()
    {
        var isReplayLong = applyTimeSinceCapture >= TimeSpan.FromSeconds(4);
        var isSavingCheaper = lastSaveDuration <= applyTimeSinceCapture;
        return isReplayLong && isSavingCheaper;
    }

    // An idle cluster takes long to write enough log to replace a large snapshot. So that it still restarts quickly,
    // an old snapshot is replaced to spare even a short replay.
    private bool ShouldRefreshLargeSnapshot()
    {
        var isReplayNoticeable = applyTimeSinceCapture >= TimeSpan.FromMilliseconds(500);
        if (!isReplayNoticeable)
        {
            return false;
        }

        // Such refreshes may take up at most a tenth of the time.
        var age = time.GetElapsedTime(captureTimestamp);
        var isOld = age >= TimeSpan.FromSeconds(30) && age >= 10 * lastSaveDuration;
        return isOld && IsSnapshotLarge;
    }

    private bool HasLogGrownEnough(long appliedIndex)
    {
        var entriesSinceCapture = appliedIndex - captureIndex;
        if (entriesSinceCapture < entriesPerSnapshot)
        {
            return false;
        }

        // A large snapshot should cost at most four times as much to write as the log that it replaces.
        if (IsSnapshotLarge)
        {
            return bytesSinceCapture >= snapshots.CurrentSizeBytes / 4;
        }

        return true;
    }

    private bool IsFollowerBehindSnapshot()
    {
        var snapshotIndex = snapshots.Current?.Index ?? 0;
        return snapshots.Retention.IsAwaited(snapshotIndex);
    }
}
