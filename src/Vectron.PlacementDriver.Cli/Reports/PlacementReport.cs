using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The rules by which a collection's replicas are placed.</summary>
/// <param name="Collection">The collection's name.</param>
/// <param name="Note">Describes the change; empty if the rules are only shown.</param>
/// <param name="ReplicationFactor">Replicas of each shard.</param>
/// <param name="RequiredCapabilities">Capabilities that a worker must announce.</param>
/// <param name="UseZones">Allowed zones; empty allows all.</param>
/// <param name="AvoidZones">Forbidden zones.</param>
internal sealed record PlacementReport(
    string Collection,
    [property: JsonIgnore] string Note,
    int ReplicationFactor,
    ImmutableArray<string> RequiredCapabilities,
    ImmutableArray<string> UseZones,
    ImmutableArray<string> AvoidZones) : Report
{
    /// <summary>Warnings about shards whose health the new rules reduce.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>Creates the report from a collection's rules.</summary>
    public static PlacementReport Of(string collection, string note, PlacementRules rules) => new(
        collection, note, rules.ReplicationFactor, [.. rules.RequiredCapabilities], [.. rules.UseZones], [.. rules.AvoidZones]);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (Note.Length > 0)
        {
            console.WriteLine($"{Collection}: {Note}");
        }

        console.WriteLine($"replication factor     {ReplicationFactor}");
        console.WriteLine($"required capabilities  {Join(RequiredCapabilities, "none")}");
        console.WriteLine($"allowed zones          {Join(UseZones, "any")}");
        console.WriteLine($"forbidden zones        {Join(AvoidZones, "none")}");
        foreach (var warning in Warnings)
        {
            console.WriteLine($"warning: {warning}");
        }
    }

    private static string Join(ImmutableArray<string> values, string emptyText) => values.IsEmpty ? emptyText : string.Join(", ", values);
}
