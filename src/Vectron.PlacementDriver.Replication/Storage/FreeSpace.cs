namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Keeps the log from filling its disk. The node exits while some space is left, so it can restart cleanly once the
/// operator has freed more.
/// </summary>
internal sealed class FreeSpace
{
    /// <summary>The number of bytes that must stay free. It is well above the size of all writes in flight.</summary>
    public const long Reserve = 16 * 1024 * 1024;

    private readonly string directory;
    private readonly Func<long> available;

    /// <summary>Watches the disk of a directory.</summary>
    /// <param name="directory">An existing directory.</param>
    /// <param name="available">Returns the free bytes; null to ask the disk.</param>
    public FreeSpace(string directory, Func<long>? available = null)
    {
        this.directory = directory;
        var disk = new DriveInfo(Path.GetFullPath(directory));
        this.available = available ?? (() => disk.AvailableFreeSpace);
    }

    /// <summary>Whether a file of this size leaves enough free.</summary>
    public bool HasRoomFor(long bytes) => available() - Reserve >= bytes;

    /// <summary>Throws when the disk is almost full.</summary>
    /// <exception cref="IOException">Fewer than <see cref="Reserve"/> bytes are free.</exception>
    public void Require()
    {
        var free = available();
        if (free < Reserve)
        {
            throw new IOException(
                $"the disk of {directory} is full: {free} bytes are free, the log needs {Reserve}. Free some space and start again");
        }
    }
}
