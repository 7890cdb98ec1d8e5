using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>A report that consists of a single message.</summary>
internal record MessageReport([property: JsonPropertyOrder(-1)] string Message) : Report
{
    /// <summary>A second line, such as the value that a change has replaced; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }

    /// <summary>How an existing collection differs from the one that was asked for; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Difference>? Differences { get; init; }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.MarkupLineInterpolated($"{Message}");
        if (Note is not null)
        {
            console.MarkupLineInterpolated($"{Note}");
        }
    }

    /// <summary>A property of <see cref="CollectionReport"/> that does not have the value that was asked for.</summary>
    internal sealed record Difference(string Field, string Actual, string Asked);
}
