using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Simulator.Scenarios;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Reads and writes storms, in the notation of scenario files.</summary>
internal static partial class StormFile
{
    private static readonly JsonSerializerOptions Readable =
        new(ScenarioJson.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static Storm Parse(string text)
    {
        var storm = JsonSerializer.Deserialize<Storm>(text, ScenarioJson.Options)
            ?? throw new JsonException("A storm must be an object.");
        return storm with { Cluster = ScenarioFile.Parse(ScenarioFile.Serialize(storm.Cluster), "cluster") };
    }

    /// <summary>Leaves out what has its default value, and writes each step and fault on one line.</summary>
    public static string Write(Storm storm)
    {
        var root = ToJson(storm);
        var cluster = root["cluster"]!.AsObject();
        RemoveDefaults(cluster, ToJson(new Scenario { Workers = 0 }));
        var usualStep = ToJson(new ScenarioStep { At = default, Do = default });
        usualStep.Remove("at");
        usualStep.Remove("do");
        foreach (var step in cluster["steps"]?.AsArray() ?? [])
        {
            RemoveDefaults(step!.AsObject(), usualStep);
        }

        var text = root.ToJsonString(Readable);
        text = InnermostList().Replace(text, list => Blanks().Replace(list.Value, ""));
        return InnermostObject().Replace(text, item => Blanks().Replace(item.Value, " ")) + "\n";
    }

    private static JsonObject ToJson<T>(T value) =>
        JsonSerializer.SerializeToNode(value, ScenarioJson.Options)!.AsObject();

    private static void RemoveDefaults(JsonObject value, JsonObject defaults)
    {
        foreach (var (name, _) in defaults.Where(usual => JsonNode.DeepEquals(usual.Value, value[usual.Key])))
        {
            value.Remove(name);
        }
    }

    [GeneratedRegex(@"\[[^\[\]{}]*\]")]
    private static partial Regex InnermostList();

    [GeneratedRegex("""{(?!\s*"about")[^{}]*}""")]
    private static partial Regex InnermostObject();

    [GeneratedRegex(@"\n\s*")]
    private static partial Regex Blanks();
}
