namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Keeps the log from filling its disk. The node exits before the disk is completely full, so that it can restart
/// cleanly once the operator has freed some space.
/// </summary>
internal sealed class FreeSpaceGuard
{
    /// <summary>The number of bytes that must stay free. It is well above the size of all writes in flight.</summary>
    public const long ReservedBytes = 16 * 1024 * 1024;

    /// <summary>
    /// If <see cref="ThrowIfDiskFull"/> finds at least this many bytes free, it does not check the disk again until
    /// <see cref="RecheckInterval"/> has passed.
    /// </summary>
    public const long AmpleFreeBytes = 1L << 30;

    /// <summary>
    /// How long checks are skipped after ample free space was found. This time is too short for the log to write
    /// <see cref="AmpleFreeBytes"/> bytes.
    /// </summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromMilliseconds(100);

    private const long Never = long.MinValue;

    private readonly string directory;
    private readonly Func<long> getFreeBytes;
    private readonly TimeProvider time;

    // The time of the last check if that check found ample space; otherwise Never.
    private long ampleSpaceTimestamp = Never;

    /// <summary>Creates a guard for the disk that holds a directory.</summary>
    /// <param name="directory">An existing directory.</param>
    /// <param name="getFreeBytes">Returns the free bytes; null to query the file system.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    public FreeSpaceGuard(string directory, Func<long>? getFreeBytes = null, TimeProvider? time = null)
    {
        this.time = time ?? TimeProvider.System;
        this.directory = directory;
        var disk = new Volume(directory);
        this.getFreeBytes = getFreeBytes ?? (() => disk.FreeBytes);
    }

    /// <summary>Whether enough free space would remain after writing a file of this size.</summary>
    public bool HasRoomFor(long bytes) => getFreeBytes() - ReservedBytes >= bytes;

    /// <summary>Throws when the disk is almost full.</summary>
    /// <exception cref="IOException">Fewer than <see cref="ReservedBytes"/> bytes are free.</exception>
    public void ThrowIfDiskFull()
    {
        if (HadAmpleSpaceRecently())
        {
            return;
        }

        var freeBytes = getFreeBytes();
        var timestamp = freeBytes >= AmpleFreeBytes ? time.GetTimestamp() : Never;
        Volatile.Write(ref ampleSpaceTimestamp, timestamp);
        if (freeBytes < ReservedBytes)
        {
            throw new IOException(
                $"the disk of {directory} is full: {freeBytes} bytes are free, but the log needs {ReservedBytes}. Free some space and start again");
        }
    }

    private bool HadAmpleSpaceRecently()
    {
        var timestamp = Volatile.Read(ref ampleSpaceTimestamp);
        return timestamp != Never && time.GetElapsedTime(timestamp) < RecheckInterval;
    }
}
