using System.CommandLine;
using Google.Protobuf.Collections;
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
        Clear,
    ];

    /// <summary>Whether the command line edits any rule.</summary>
    public static bool IsAnyGiven(Session session) =>
        Options.Any(option => session.ParseResult.GetResult(option) is not null);

    /// <summary>Returns a copy of the old rules with the command line's edits.</summary>
    public static PlacementRules BuildNewRules(Session session, PlacementRules oldRules)
    {
        var rules = oldRules.Clone();
        rules.ReplicationFactor = session.Get(PlacementRuleOptions.ReplicationFactor) ?? oldRules.ReplicationFactor;
        UpdateRule(session, rules.RequiredCapabilities, PlacementRuleOptions.RequiredCapabilities, RequireRule);
        UpdateRule(session, rules.UseZones, PlacementRuleOptions.AllowedZones, UseZoneRule);
        UpdateRule(session, rules.AvoidZones, PlacementRuleOptions.ForbiddenZones, AvoidZoneRule);
        return rules;
    }

    private static void UpdateRule(
        Session session, RepeatedField<string> rule, Option<string[]> option, string ruleName)
    {
        // A rule that only --clear names has no new values, so it ends up empty.
        var newValues = session.Get(option) ?? [];
        var clearedRules = session.Get(Clear) ?? [];
        var isMentioned = newValues.Length > 0 || clearedRules.Contains(ruleName);

        // The same values in another order must not count as a change.
        var hasSameValues = rule.ToHashSet(StringComparer.Ordinal).SetEquals(newValues);
        if (isMentioned && !hasSameValues)
        {
            rule.Clear();
            rule.AddRange(newValues);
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
