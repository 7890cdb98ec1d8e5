using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>The mounts of a process.</summary>
/// <param name="text">The table, in the format of proc_pid_mountinfo(5).</param>
internal sealed partial class MountTable(string text)
{
    private const string TablePath = "/proc/self/mountinfo";
    private const int FirstOptionalField = 6;

    // Only a line feed ends a line. A name may hold any other byte unescaped, such as a carriage return.
    private readonly Entry[] entries = [.. text.Split('\n').Select(Parse).OfType<Entry>()];

    /// <summary>Reads this process's table, without touching any mount. It is empty except on Linux.</summary>
    public static string ReadText() => File.Exists(TablePath) ? FileSizeLimit.SystemTable.ReadText(TablePath) : "";

    /// <summary>Whether a file system is mounted, even if another covers it.</summary>
    public bool Contains(Mount mount) => entries.Any(entry => entry.Mount == mount);

    /// <summary>Finds the mount that holds a path without symbolic links; null if that is unknown.</summary>
    public Mount? Find(string realPath)
    {
        var candidates = entries.Where(entry => entry.Mount.Holds(realPath)).ToList();
        var ids = candidates.Select(entry => entry.Id).ToHashSet(StringComparer.Ordinal);

        // The top mount's parent is itself, or lies outside the process's root.
        var tops = candidates.Where(entry => entry.ParentId == entry.Id || !ids.Contains(entry.ParentId));
        var next = FindOutermost(tops);
        Mount? mount = null;
        while (next is { } current)
        {
            mount = current.Mount;
            candidates.Remove(current);
            next = FindOutermost(candidates.Where(entry => entry.ParentId == current.Id));
        }

        // An automounter releases an idle share, and mounts it again at the next access.
        return mount?.Type == "autofs" ? null : mount;
    }

    // Of the mounts with one parent, a path enters the one nearest to the root, which covers the others.
    private static Entry? FindOutermost(IEnumerable<Entry> siblings) =>
        siblings.Reverse().MinBy(entry => entry.Mount.Point.Length);

    // Returns null for an incomplete line. A lone "-" ends the optional fields, and the type and the source follow it.
    private static Entry? Parse(string line)
    {
        var fields = line.Split(' ');
        var separator = fields.Length > FirstOptionalField ? Array.IndexOf(fields, "-", FirstOptionalField) : -1;
        if (separator < 0 || fields[separator..] is not [_, var type, var source, ..])
        {
            return null;
        }

        var mount = new Mount(Point: Unescape(fields[4]), Unescape(type), Unescape(source), Root: Unescape(fields[3]));
        return new Entry(Id: fields[0], ParentId: fields[1], mount);
    }

    private static string Unescape(string field) =>
        OctalEscapeRegex().Replace(field, escape => $"{(char)Convert.ToByte(escape.Value[1..], fromBase: 8)}");

    [GeneratedRegex(@"\\[01][0-7]{2}")]
    private static partial Regex OctalEscapeRegex();

    private sealed record Entry(string Id, string ParentId, Mount Mount);
}
