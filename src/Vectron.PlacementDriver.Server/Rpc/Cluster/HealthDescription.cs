using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Converts a health report to protobuf messages.</summary>
internal static class HealthDescription
{
    private const int MaxNamedCollections = 5;

    /// <summary>
    /// Describes the health of the cluster. The report has a limited number of findings, so the message stays far below
    /// gRPC's 4 MiB limit.
    /// </summary>
    public static ClusterHealth Of(HealthReport report)
    {
        var message = new ClusterHealth { Degraded = report.IsDegraded };
        foreach (var health in Enum.GetValues<WorkerHealth>())
        {
            message.Workers.Add(new HealthCount { Status = HealthNames.Of(health), Count = report.CountOf(health) });
        }

        foreach (var health in Enum.GetValues<ShardHealth>())
        {
            message.Shards.Add(new HealthCount { Status = HealthNames.Of(health), Count = report.CountOf(health) });
        }

        message.Findings.AddRange(report.Findings.Select(DescribeFinding));
        return message;
    }

    /// <summary>
    /// Returns the name of a shard's health status. Retiring and forming shards have their own status names, because
    /// they serve no requests and the health report skips them.
    /// </summary>
    public static string GetStatusName(ShardTally tally) => tally.Shard switch
    {
        { Retiring: true } => StatusWords.ShardRetiring,
        { IsForming: true } => StatusWords.ShardForming,
        _ => HealthNames.Of(tally.Health),
    };

    // Some checks name their collections themselves.
    private static string NameCollections(string problem, Finding finding)
    {
        var areNamed = finding.Collections.Select(QuotedText.Whole).All(problem.Contains);
        if (problem.Length == 0 || areNamed)
        {
            return problem;
        }

        var names = CollectionNames.Format(finding.Collections, finding.CollectionCount, MaxNamedCollections);
        return $"{problem} ({names})";
    }

    private static HealthFinding DescribeFinding(Finding finding) => new()
    {
        Check = finding.CheckName,
        Severity = HealthNames.Of(finding.Severity),
        Degrades = finding.DegradesCluster,
        Count = finding.Count,
        ShardIds = { finding.ShardIds },
        WorkerIds = { finding.WorkerIds },
        Collections = { finding.Collections },
        CollectionCount = finding.CollectionCount,
        Problem = NameCollections(finding.Problem, finding),
        Outlook = finding.Outlook,
        Advice = finding.Advice,
        Commands = { finding.Commands },
        OtherCommands = { finding.OtherCommands },
        NextStep = finding.NextStep,
        HasCommonCause = finding.HasCommonCause,
        WarnsAgainstRestart = finding.WarnsAgainstRestart,
        Summary = new SummaryParts
        {
            Brief = finding.Severity == Severity.Error ? NameCollections(finding.Brief, finding) : finding.Brief,
            Essential = finding.Essential,
            GroupProblem = finding.GroupProblem,
            GroupStep = finding.GroupStep,
            Progress = finding.Progress,
            RelatedWorkerIds = { finding.RelatedWorkerIds },
            IsRemainder = finding.IsRemainder,
        },
    };
}
