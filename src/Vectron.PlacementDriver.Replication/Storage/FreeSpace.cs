namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Keeps the log from filling its disk. The node exits while some space is left, so it can restart cleanly once the
/// operator has freed more.
/// </summary>
internal sealed class FreeSpace
{
    /// <summary>The number of bytes that must stay free. It is well above the size of all writes in flight.</summary>
    public const long Reserve = 16 * 1024 * 1024;

    /// <summary>If at least this many bytes are free, <see cref="Require"/> reuses its result for <see cref="RecheckInterval"/>.</summary>
    public const long AmpleFreeBytes = 1L << 30;

    /// <summary>How long a result is reused. The log cannot write <see cref="AmpleFreeBytes"/> bytes in this time.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromMilliseconds(100);

    private const long Never = long.MinValue;

    private readonly string directory;
    private readonly Func<long> available;
    private readonly TimeProvider time;
    private long ampleSpaceSeenAt = Never;

    /// <summary>Watches the disk of a directory.</summary>
    /// <param name="directory">An existing directory.</param>
    /// <param name="available">Returns the free bytes; null to ask the disk.</param>
    /// <param name="time">The clock; null for the system's.</param>
    public FreeSpace(string directory, Func<long>? available = null, TimeProvider? time = null)
    {
        this.time = time ?? TimeProvider.System;
        this.directory = directory;
        var disk = new DriveInfo(Path.GetFullPath(directory));
        this.available = available ?? (() => disk.AvailableFreeSpace);
    }

    /// <summary>Whether enough free space would remain after writing a file of this size.</summary>
    public bool HasRoomFor(long bytes) => available() - Reserve >= bytes;

    /// <summary>Throws when the disk is almost full.</summary>
    /// <exception cref="IOException">Fewer than <see cref="Reserve"/> bytes are free.</exception>
    public void Require()
    {
        if (Volatile.Read(ref ampleSpaceSeenAt) is not Never and var checkedAt && time.GetElapsedTime(checkedAt) < RecheckInterval)
        {
            return;
        }

        var free = available();
        Volatile.Write(ref ampleSpaceSeenAt, free >= AmpleFreeBytes ? time.GetTimestamp() : Never);
        if (free < Reserve)
        {
            throw new IOException(
                $"the disk of {directory} is full: {free} bytes are free, but the log needs {Reserve}. Free some space and start again");
        }
    }
}
