namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>The file system that holds a directory. It can still be measured after the directory was deleted.</summary>
internal sealed class Volume(string directory)
{
    /// <summary>The number of bytes that this process may still write.</summary>
    public long FreeBytes => Measure(Path.GetFullPath(directory), drive => drive.AvailableFreeSpace);

    /// <summary>The size in bytes.</summary>
    public long TotalBytes => Measure(Path.GetFullPath(directory), drive => drive.TotalSize);

    private static long Measure(string path, Func<DriveInfo, long> measure)
    {
        try
        {
            return measure(new DriveInfo(path));
        }
        catch (DriveNotFoundException) when (Path.GetDirectoryName(path) is { } parent)
        {
            return Measure(parent, measure);
        }
    }
}
