using System.Text.Json.Serialization;
using Spectre.Console;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>
/// The result of a command. Its public properties are the JSON output, and <see cref="Render"/> writes the
/// human-readable output.
/// </summary>
internal abstract record Report
{
    /// <summary>The exit code of the process.</summary>
    [JsonIgnore]
    public virtual ExitCode ExitCode => ExitCode.Done;

    /// <summary>Writes the report as human-readable text.</summary>
    public abstract void Render(IAnsiConsole console);
}
