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

    /// <summary>Why the command has failed, as one of <see cref="FailureCodes"/>; null for a success.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Code => GivenCode ?? FailureCodes.Of(ExitCode);

    /// <summary>The code of a failure that <see cref="ExitCode"/> does not show, or not as precisely.</summary>
    internal string? GivenCode { get; init; }

    /// <summary>Writes the report as human-readable text.</summary>
    public abstract void Render(IAnsiConsole console);

    /// <summary>Converts a figure for which the API sends 0 if it is unknown.</summary>
    protected static long? NullIfZero(long value) => value == 0 ? null : value;
}
