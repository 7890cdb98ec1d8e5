using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Checks that all addresses on the command line lead to the same cluster.</summary>
internal static class GivenAddressCheck
{
    private const string Advice =
        "run doctor with each address alone, and take the wrong cluster out of --address and the proxies. "
        + "If a node has founded it after losing its data, stop that node, and correct its -initial-members: "
        + "see 'A second cluster' in docs/operations.md";

    /// <summary>Asks the addresses, and adds a finding to the status if they lead to different clusters.</summary>
    public static async Task RunAsync(
        Session session, GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        var addresses = GlobalOptions.GetAddresses(session.ParseResult);
        var isAlreadyReported = status.Health.NodeFindings.Any(finding => finding.Is(Checks.SecondCluster));
        if (addresses.Length == 1 || isAlreadyReported)
        {
            return;
        }

        // These members have a finding of their own, and waiting for them would only delay the report.
        var unreachable = status.GetMembers().Where(IsUnreachable).Select(member => member.GrpcAddress);
        var survey = new StatusSurvey(session, session.Timeout);
        var answers = await survey.CollectAsync(addresses.Except(unreachable), cancellationToken);
        if (FindDifference(answers) is not { } finding)
        {
            return;
        }

        // The last node of a lost cluster has shards too, but no leader. It must not hide the advice to restore.
        var isStateElsewhere = status.Counts.Shards == 0
            && answers.Any(answer => answer.Status is { Counts.Shards: > 0, LeaderNodeId: > 0 });
        if (isStateElsewhere)
        {
            SecondCluster.ReplaceFindings(status, finding);
        }
        else
        {
            status.Health.NodeFindings.Insert(0, finding);
        }

        if (status.Health.Status != ClusterVerdict.Unavailable)
        {
            status.Health.Status = ClusterVerdict.Degraded;
        }
    }

    private static bool IsUnreachable(NodeStatus member) =>
        member.CallFailure is NodeCallFailure.ConnectionRefused or NodeCallFailure.NoRoute or NodeCallFailure.TimedOut;

    private static HealthFinding? FindDifference(StatusSurvey.Answer[] answers)
    {
        // Nodes of earlier releases do not pass on what such a node tells them.
        if (answers.FirstOrDefault(answer => SecondCluster.IsSourceOf(answer.Status)) is { } founder)
        {
            return SecondCluster.Describe(founder.Status.AnsweringNodeId);
        }

        // A node that has just started does not know its cluster yet.
        var clusters = answers
            .Where(answer => answer.Status.ClusterUid.Length > 0)
            .GroupBy(answer => answer.Status.ClusterUid)
            .Select(DescribeCluster)
            .ToArray();
        if (clusters.Length < 2)
        {
            return null;
        }

        var problem = $"the addresses lead to different clusters: {string.Join("; ", clusters)}";
        return Findings.OfCheck(Checks.SecondCluster, Findings.Error(problem, Advice)).Single();
    }

    private static string DescribeCluster(IGrouping<string, StatusSurvey.Answer> cluster)
    {
        var addresses = string.Join(" and ", cluster.Select(answer => answer.Address));
        var collections = Plural.Of(cluster.Max(answer => answer.Status.Counts.Collections), "collection");
        return $"cluster {cluster.Key} at {addresses} has {collections}";
    }
}
