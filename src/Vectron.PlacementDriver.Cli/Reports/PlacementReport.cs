using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The rules by which a collection's replicas are placed.</summary>
/// <remarks>
/// Lowering the replication factor leaves surplus replicas, which the driver may remove only after a scrub.
/// <c>placement set</c> runs that scrub and, with <c>--wait</c>, waits for the removals.
/// </remarks>
/// <param name="Collection">The collection's name.</param>
/// <param name="ChangeSummary">Describes the change; empty if the rules are only shown.</param>
/// <param name="ReplicationFactor">The number of replicas of each shard.</param>
/// <param name="RequiredCapabilities">Capabilities that a worker must announce.</param>
/// <param name="UseZones">The allowed zones; if empty, all zones are allowed.</param>
/// <param name="AvoidZones">Forbidden zones.</param>
/// <param name="Pool">The pool of workers.</param>
internal sealed record PlacementReport(
    string Collection,
    [property: JsonIgnore] string ChangeSummary,
    int ReplicationFactor,
    ImmutableArray<string> RequiredCapabilities,
    ImmutableArray<string> UseZones,
    ImmutableArray<string> AvoidZones,
    string Pool) : Report
{
    /// <summary>Whether <c>placement set</c> has changed anything; null if the nodes do not say.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Changed { get; init; }

    /// <summary>In a dry run, whether the real command would change anything; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WouldChange { get; init; }

    /// <summary>Warnings about shards that become less healthy under the new rules.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>What the workers would hold after a drain or a change of pool; null if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<WorkerBytesRow>? WorkerBytes { get; init; }

    /// <summary>The rules that the command replaces; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ChangedRule>? Changes { get; init; }

    /// <summary>Describes the scrub that a lower replication factor needed; null if there was none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Scrub { get; init; }

    /// <summary>Why that scrub stopped early; null if it did not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StopReason { get; init; }

    /// <summary>How the scrub and the wait for removals ended; Done if there was neither.</summary>
    internal ExitCode ScrubAndWaitExitCode { get; init; }

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => ScrubAndWaitExitCode;

    /// <summary>Creates the report from a collection's rules.</summary>
    public static PlacementReport Of(string collection, string changeSummary, PlacementRules rules) => new(
        collection,
        changeSummary,
        rules.ReplicationFactor,
        [.. rules.RequiredCapabilities],
        [.. rules.UseZones],
        [.. rules.AvoidZones],
        PoolsCommand.GetName(rules));

    /// <summary>Adds the rules that the command changes.</summary>
    public PlacementReport WithChanges(PlacementRules oldRules, PlacementRules newRules)
    {
        var described = Of(Collection, ChangeSummary, newRules).DescribeRules();
        ChangedRule[] changes =
        [
            .. Of(Collection, ChangeSummary, oldRules).DescribeRules()
                .Zip(described, (old, now) => new ChangedRule(now.Name, old.Value, now.Value))
                .Where(rule => rule.From != rule.To),
        ];
        return this with { Changes = changes.Length > 0 ? changes : null };
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (ChangeSummary.Length > 0)
        {
            console.WriteLine($"{Collection}: {ChangeSummary}");
        }

        foreach (var (name, value) in DescribeRules())
        {
            console.WriteLine($"{name,-21}  {value}");
        }

        foreach (var change in Changes ?? [])
        {
            console.WriteLine($"{change.Name}: {change.From} -> {change.To}");
        }

        if (StopReason is not null)
        {
            console.WriteLine($"The rules are set, but the scrub stopped: {StopReason}.");
        }
        else if (Scrub is not null)
        {
            console.WriteLine(Scrub);
        }

        WorkerBytesRow.Render(console, WorkerBytes);
        foreach (var warning in Warnings)
        {
            console.WriteLine($"warning: {warning}");
        }
    }

    private (string Name, string Value)[] DescribeRules() =>
    [
        ("replication factor", Display.Format(ReplicationFactor)),
        ("required capabilities", FormatList(RequiredCapabilities, "none")),
        ("allowed zones", FormatList(UseZones, "any")),
        ("forbidden zones", FormatList(AvoidZones, "none")),
        ("pool", Pool),
    ];

    private static string FormatList(ImmutableArray<string> values, string emptyText) => values.IsEmpty ? emptyText : string.Join(", ", values);

    /// <summary>The old and new value of one rule, as the table shows them.</summary>
    internal sealed record ChangedRule(string Name, string From, string To);
}
