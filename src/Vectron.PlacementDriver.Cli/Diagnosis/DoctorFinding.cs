using System.Collections.Immutable;
using Spectre.Console;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Something that an operator should change.</summary>
/// <param name="Severity">How bad it is.</param>
/// <param name="Check">A short name of the check, for scripts.</param>
/// <param name="What">What is wrong, with the values.</param>
/// <param name="Remedy">What to do.</param>
internal sealed record DoctorFinding(DoctorSeverity Severity, string Check, string What, string Remedy)
{
    /// <summary>What the driver does about it, or why it has to wait; may be empty.</summary>
    public string Outlook { get; init; } = "";

    /// <summary>The first of the affected shards.</summary>
    public ImmutableArray<ulong> ShardIds { get; init; } = [];

    /// <summary>The first of the affected workers.</summary>
    public ImmutableArray<ulong> WorkerIds { get; init; } = [];

    /// <summary>Writes the finding for people.</summary>
    public void Render(IAnsiConsole console)
    {
        var mark = Severity == DoctorSeverity.Error ? "[red]error[/]  " : "[yellow]warning[/]";
        console.MarkupLine($"{mark} {Markup.Escape(What)}");
        foreach (var line in new[] { Outlook, Remedy }.Where(line => line.Length > 0))
        {
            console.MarkupLineInterpolated($"        {line}");
        }
    }
}
