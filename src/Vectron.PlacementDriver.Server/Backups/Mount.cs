namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>A mounted file system. It has no id, so a share that was mounted again equals its earlier self.</summary>
/// <param name="Point">The folder at which it is mounted.</param>
/// <param name="Type">The kind of file system, such as <c>nfs4</c>.</param>
/// <param name="Source">The device or the share.</param>
internal sealed record Mount(string Point, string Type, string Source)
{
    private const string TablePath = "/proc/self/mountinfo";
    private const int MaxLinks = 40;

    /// <summary>Reads this process's mounts, without touching any of them. Only Linux has the table.</summary>
    public static string[] ReadTable() => File.Exists(TablePath) ? File.ReadAllLines(TablePath) : [];

    /// <summary>Finds the mount that holds a path without symbolic links; null if that is unknown.</summary>
    /// <param name="realPath">The result of <see cref="ResolveLinks(string)"/>.</param>
    /// <param name="table">Lines in the format of proc_pid_mountinfo(5).</param>
    public static Mount? Find(string realPath, IEnumerable<string> table)
    {
        // A later mount hides the earlier ones at the same place.
        var mount = table.Select(Parse).Where(each => each.Holds(realPath)).Reverse().MaxBy(each => each.Point.Length);

        // An automounter releases an idle share, and mounts it again at the next access.
        return mount?.Type == "autofs" ? null : mount;
    }

    /// <summary>Follows all symbolic links in an absolute path, which need not exist.</summary>
    public static string ResolveLinks(string path) => ResolveLinks(path, MaxLinks);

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

    // A lone "-" ends the optional fields. The type and the source follow it.
    private static Mount Parse(string line)
    {
        var fields = line.Split(' ');
        var separator = Array.IndexOf(fields, "-");
        var point = fields[4].Replace(@"\040", " ", StringComparison.Ordinal);
        return new Mount(point, fields[separator + 1], fields[separator + 2]);
    }

    private bool Holds(string path) => $"{path}/".StartsWith($"{Point.TrimEnd('/')}/", StringComparison.Ordinal);
}
