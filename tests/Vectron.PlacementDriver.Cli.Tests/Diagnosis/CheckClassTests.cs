using Vectron.PlacementDriver.Health;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Whoever adds a check must decide what it means for clients, and how it relates to the others.</summary>
public sealed class CheckClassTests
{
    // No finding shows their cause, and they cause no other finding in a way that a summary could tell.
    private static readonly CheckDefinition[] Unrelated =
    [
        Checks.ProbeClock,
        Checks.Copies, Checks.CopiesDiffer, Checks.CopiesRepairing, Checks.CopiesUnproven, Checks.ShardsStarting,
        Checks.CountsDiffer, Checks.CountsWrong, Checks.CopiesWithoutSplit, Checks.PoolMembers,
        Checks.ShardsOverReplicated, Checks.MovesNeedScrub, Checks.ScrubDue, Checks.ScrubOverdue, Checks.TrustReplicas,
        Checks.BasicWorkers, Checks.WorkerChanged, Checks.WorkerCrowded, Checks.WorkerDraining, Checks.WorkerDrained,
        Checks.DeletedShardFolders, Checks.SearchOnly, Checks.ShardsLarge, Checks.SplitRequested,
        Checks.HostSpread, Checks.RackSpread, Checks.ZoneSpread, Checks.ZoneLayout, Checks.CollectionSpread,
        Checks.CollectionRules, Checks.RuleTooNarrow, Checks.RuleUnknownName, Checks.NoSpare, Checks.BalancingWaits,
        Checks.Paused, Checks.Limits, Checks.LocationSpelling,
        Checks.NodeCount, Checks.Disk, Checks.Clock, Checks.Noticed, Checks.NodeSettings, Checks.BackupFolder,
        Checks.Version, Checks.FeatureLevel,
    ];

    [Fact]
    public void EveryCheck_SaysWhetherCallsCanFail() =>
        Checks.All.Where(check => check.Impact == ClientImpact.Unknown).Select(check => check.Name)
            .Should().BeEmpty("each needs a ClientImpact in Checks.cs");

    [Fact]
    public void EveryCheck_IsACauseOrASymptom_OrIsListedAsUnrelated()
    {
        var causes = Checks.All.Where(check => check.Explains.Length > 0).ToArray();

        var unrelated = Checks.All.Except(causes).Except(causes.SelectMany(check => check.Explains));

        unrelated.Select(check => check.Name).Should().BeEquivalentTo(Unrelated.Select(check => check.Name));
    }
}
