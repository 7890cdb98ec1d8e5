namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>A mounted file system. It has no id, so a share that was mounted again equals its earlier self.</summary>
/// <param name="Point">The folder at which it is mounted.</param>
/// <param name="Type">The kind of file system, such as <c>nfs4</c>.</param>
/// <param name="Source">The device or the share.</param>
/// <param name="Root">The folder of the file system that is mounted. A bind mount may have one below the top.</param>
internal sealed record Mount(string Point, string Type, string Source, string Root)
{
    private const int MaxLinks = 40;

    /// <summary>Follows all symbolic links in an absolute path, which need not exist.</summary>
    public static string ResolveLinks(string path) => ResolveLinks(path, MaxLinks);

    /// <summary>Whether a path without symbolic links is the mount point, or lies below it.</summary>
    public bool Holds(string path) => $"{path}/".StartsWith($"{Point.TrimEnd('/')}/", StringComparison.Ordinal);

    /// <summary>Whether a path leads to the same folder on both mounts, as after a bind mount onto itself.</summary>
    public bool ShowsSameFolderAs(Mount other, string path) =>
        Holds(path) && other.Holds(path) && Locate(path) == other.Locate(path);

    private (string Type, string Source, string Path) Locate(string path) =>
        (Type, Source, Root.TrimEnd('/') + path[Point.TrimEnd('/').Length..]);

    private static string ResolveLinks(string path, int remainingLinks)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (Path.GetDirectoryName(path) is not { } parent || remainingLinks == 0)
        {
            return path;
        }

        var realParent = ResolveLinks(parent, remainingLinks);
        var entry = new FileInfo(Path.Combine(realParent, Path.GetFileName(path)));
        return entry.LinkTarget is { } target
            ? ResolveLinks(Path.GetFullPath(target, realParent), remainingLinks - 1)
            : entry.FullName;
    }
}
