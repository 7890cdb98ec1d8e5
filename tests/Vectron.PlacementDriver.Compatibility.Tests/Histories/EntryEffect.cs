using System.Text.Json;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// The effect of a log entry: its outcomes and, for sampled entries, the snapshot lines that changed since the previous
/// sample.
/// </summary>
/// <param name="Outcomes">The outcomes as JSON, in the form that a follower receives.</param>
/// <param name="Change">Null if the state was not sampled after this entry.</param>
internal sealed record EntryEffect(string Outcomes, LineChange? Change)
{
    public string ToJson() => Change is null ? $"{{\"outcomes\":{Outcomes}}}" : $"{{\"outcomes\":{Outcomes},{Change.ToJsonProperties()}}}";

    public static EntryEffect Parse(string line)
    {
        using var json = JsonDocument.Parse(line);
        return new EntryEffect(json.RootElement.GetProperty("outcomes").GetRawText(), LineChange.FromJson(json.RootElement));
    }
}
