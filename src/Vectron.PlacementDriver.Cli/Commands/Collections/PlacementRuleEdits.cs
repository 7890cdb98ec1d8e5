using System.CommandLine;
using Google.Protobuf.Collections;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>Reads the options of <c>placement set</c> that replace or clear a collection's rules.</summary>
internal static class PlacementRuleEdits
{
    private const string RequireRule = "require";
    private const string UseZoneRule = "use-zone";
    private const string AvoidZoneRule = "avoid-zone";

    private static readonly Option<string[]> Clear = CreateClearOption();

    /// <summary>The options that edit a rule.</summary>
    public static IReadOnlyList<Option> Options { get; } =
    [
        PlacementRuleOptions.ReplicationFactor,
        PlacementRuleOptions.RequiredCapabilities,
        PlacementRuleOptions.AllowedZones,
        PlacementRuleOptions.ForbiddenZones,
        PlacementRuleOptions.Pool,
        Clear,
    ];

    /// <summary>Whether the command line edits any rule.</summary>
    public static bool IsAnyGiven(Session session) =>
        Options.Any(option => session.ParseResult.GetResult(option) is not null);

    /// <summary>Returns the rules that the command line names.</summary>
    public static PlacementChanges Read(Session session)
    {
        var changes = new PlacementChanges
        {
            RequiredCapabilities = ReadRule(session, PlacementRuleOptions.RequiredCapabilities, RequireRule),
            UseZones = ReadRule(session, PlacementRuleOptions.AllowedZones, UseZoneRule),
            AvoidZones = ReadRule(session, PlacementRuleOptions.ForbiddenZones, AvoidZoneRule),
            Pool = session.Get(PlacementRuleOptions.Pool) ?? "",
        };
        if (session.Get(PlacementRuleOptions.ReplicationFactor) is { } factor)
        {
            changes.ReplicationFactor = factor;
        }

        return changes;
    }

    /// <summary>Returns a copy of the old rules with the changes.</summary>
    public static PlacementRules Apply(PlacementChanges changes, PlacementRules oldRules)
    {
        var rules = oldRules.Clone();
        rules.ReplicationFactor = changes.HasReplicationFactor ? changes.ReplicationFactor : oldRules.ReplicationFactor;
        UpdateRule(rules.RequiredCapabilities, changes.RequiredCapabilities);
        UpdateRule(rules.UseZones, changes.UseZones);
        UpdateRule(rules.AvoidZones, changes.AvoidZones);
        if (changes.Pool.Length > 0)
        {
            // As in the driver's answers, the default pool has no name.
            rules.Pool = changes.Pool == PoolsCommand.DefaultPool ? "" : changes.Pool;
        }

        return rules;
    }

    private static RuleValues? ReadRule(Session session, Option<string[]> option, string ruleName)
    {
        // A rule that only --clear names has no new values, so it ends up empty.
        var values = session.Get(option) ?? [];
        var clearedRules = session.Get(Clear) ?? [];
        var isNamed = values.Length > 0 || clearedRules.Contains(ruleName);
        return isNamed ? new RuleValues { Values = { values } } : null;
    }

    private static void UpdateRule(RepeatedField<string> rule, RuleValues? change)
    {
        // The same values in another order must not count as a change.
        if (change is not null && !rule.ToHashSet(StringComparer.Ordinal).SetEquals(change.Values))
        {
            rule.Clear();
            rule.AddRange(change.Values);
        }
    }

    private static Option<string[]> CreateClearOption()
    {
        var option = PlacementRuleOptions.CreateMultiValueOption(
            "--clear", $"Rules to remove: {RequireRule}, {UseZoneRule}, {AvoidZoneRule}");
        option.CompletionSources.Add(RequireRule, UseZoneRule, AvoidZoneRule);
        option.CustomParser = result => Choices.Parse(result, option.Name, RequireRule, UseZoneRule, AvoidZoneRule);
        return option;
    }
}
