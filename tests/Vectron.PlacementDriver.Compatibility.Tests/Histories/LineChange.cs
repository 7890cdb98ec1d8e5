using System.Text;
using System.Text.Json;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>The difference between the snapshot lines of two states.</summary>
/// <param name="Removed">The positions of the removed lines in the earlier state.</param>
/// <param name="Added">The added lines, with their positions in the later state.</param>
internal sealed record LineChange(IReadOnlyList<int> Removed, IReadOnlyList<(int Position, string Line)> Added)
{
    public static LineChange Between(string[] before, string[] after)
    {
        var (afterLines, beforeLines) = (after.ToHashSet(StringComparer.Ordinal), before.ToHashSet(StringComparer.Ordinal));
        return new LineChange(
            [.. Enumerable.Range(0, before.Length).Where(i => !afterLines.Contains(before[i]))],
            [.. Enumerable.Range(0, after.Length).Where(i => !beforeLines.Contains(after[i])).Select(i => (i, after[i]))]);
    }

    public string[] Apply(string[] before)
    {
        var removedPositions = Removed.ToHashSet();
        var lines = before.Where((_, i) => !removedPositions.Contains(i)).ToList();
        foreach (var (position, line) in Added)
        {
            lines.Insert(position, line);
        }

        return [.. lines];
    }

    public string ToJsonProperties()
    {
        var text = new StringBuilder($"\"removed\":[{string.Join(',', Removed)}],\"added\":{{");
        return text.AppendJoin(',', Added.Select(added => $"\"{added.Position}\":{added.Line}")).Append('}').ToString();
    }

    public static LineChange? FromJson(JsonElement effect) => effect.TryGetProperty("removed", out var removed)
        ? new LineChange(
            [.. removed.EnumerateArray().Select(position => position.GetInt32())],
            [.. effect.GetProperty("added").EnumerateObject().Select(added => (int.Parse(added.Name, null), added.Value.GetRawText()))])
        : null;
}
