using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>A report that consists of a single message.</summary>
internal sealed record MessageReport(string Message) : Report
{
    /// <summary>A second line, such as the value that a change has replaced; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.MarkupLineInterpolated($"{Message}");
        if (Note is not null)
        {
            console.MarkupLineInterpolated($"{Note}");
        }
    }
}
