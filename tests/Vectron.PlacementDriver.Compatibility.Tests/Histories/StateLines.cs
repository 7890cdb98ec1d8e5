using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>Splits a state into its snapshot lines, and compares two such states.</summary>
internal static class StateLines
{
    private const int MaxLinesShown = 12;

    // Characters shown on either side of the first difference of two lines.
    private const int ContextChars = 100;

    /// <summary>Returns the snapshot's lines without the last, which holds only their count and hash.</summary>
    public static string[] Of(PlacementSnapshot state)
    {
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(state, bytes);
        var lines = Encoding.UTF8.GetString(bytes.GetBuffer(), 0, (int)bytes.Length).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return lines[..^1];
    }

    /// <summary>
    /// Describes the lines that differ. Lines for the same object are shown together, trimmed to the difference.
    /// </summary>
    public static string Compare(string[] expected, string[] actual)
    {
        var missing = new Queue<string>(expected.Except(actual));
        var extra = actual.Except(expected).ToList();
        var text = new StringBuilder();
        for (var i = 0; i < MaxLinesShown && missing.TryDequeue(out var line); i++)
        {
            var other = extra.MaxBy(candidate => SharedPrefixLength(line, candidate));
            var start = other is null ? 0 : SharedPrefixLength(line, other);
            text.Append("  released: ").AppendLine(Excerpt(line, start));
            if (other is not null && start > Kind(line).Length)
            {
                _ = extra.Remove(other);
                text.Append("  this:     ").AppendLine(Excerpt(other, start));
            }
        }

        foreach (var line in extra.Take(MaxLinesShown))
        {
            text.Append("  only this: ").AppendLine(Excerpt(line, 0));
        }

        return text.Length > 0 ? text.ToString() : "  the same lines in another order\n";
    }

    private static string Kind(string line) => line[..(line.IndexOf(':', StringComparison.Ordinal) + 1)];

    private static int SharedPrefixLength(string one, string other) => one.AsSpan().CommonPrefixLength(other);

    private static string Excerpt(string line, int position)
    {
        var start = Math.Max(0, position - ContextChars);
        var end = Math.Min(line.Length, position + ContextChars);
        return $"{(start > 0 ? Kind(line) + "…" : "")}{line[start..end]}{(end < line.Length ? "…" : "")}";
    }
}
