using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>collections show</c>: a row of <see cref="CollectionsReport"/>, and the rules.</summary>
internal sealed record CollectionReport(
    string Name,
    int Dimension,
    string Distance,
    int Shards,
    int LedShards,
    int UnderReplicatedShards,
    long CreatedUnixMs,
    bool DeleteProtected,
    int ReplicationFactor,
    ImmutableArray<string> RequiredCapabilities,
    ImmutableArray<string> UseZones,
    ImmutableArray<string> AvoidZones,
    long? Vectors,
    long? Bytes,
    string Pool) : Report
{
    private PlacementReport Placement =>
        new(Name, ChangeSummary: "", ReplicationFactor, RequiredCapabilities, UseZones, AvoidZones, Pool);

    /// <summary>Creates the report.</summary>
    public static CollectionReport Of(CollectionsReport.CollectionRow row, PlacementRules rules) => new(
        row.Name,
        row.Dimension,
        row.Distance,
        row.Shards,
        row.LedShards,
        row.UnderReplicatedShards,
        row.CreatedUnixMs,
        row.DeleteProtected,
        rules.ReplicationFactor,
        [.. rules.RequiredCapabilities],
        [.. rules.UseZones],
        [.. rules.AvoidZones],
        row.Vectors,
        row.Bytes,
        PoolsCommand.GetName(rules));

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        (string Label, string Value)[] lines =
        [
            ("collection", Name),
            ("dimension", Display.Format(Dimension)),
            ("distance", Distance),
            ("shards", $"{Shards}; {Shards - LedShards} without leader, {UnderReplicatedShards} with too few replicas"),
            ("vectors", Display.FormatVectors(Vectors, Bytes) ?? "not reported"),
            ("created", Display.FormatTime(CreatedUnixMs)),
            ("protected", DeleteProtected ? "yes" : "no"),
        ];
        foreach (var (label, value) in lines)
        {
            console.WriteLine($"{label,-21}  {value}");
        }

        Placement.Render(console);
    }
}
