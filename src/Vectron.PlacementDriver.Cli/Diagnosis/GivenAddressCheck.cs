using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Compares the status with what the addresses on the command line answer.</summary>
internal static class GivenAddressCheck
{
    private const string Advice =
        "run doctor with each address alone, and take the wrong cluster out of --address and the proxies. "
        + "If a node has founded it after losing its data, stop that node, and correct its -initial-members: "
        + "see 'A second cluster' in docs/operate/nodes.md";

    /// <summary>Asks the addresses, and adds a finding to the status if they lead to different clusters.</summary>
    public static async Task RunAsync(
        Session session, GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        var addresses = GlobalOptions.GetAddresses(session.ParseResult);
        if (addresses.Length == 1 || IsAlreadyReported(status))
        {
            return;
        }

        // These members have a finding of their own, and waiting for them would only delay the report.
        var unreachable = status.GetMembers().Where(IsUnreachable).Select(member => member.GrpcAddress);
        AddFinding(status, await AddressSurvey.RunAsync(session, addresses.Except(unreachable), cancellationToken));
    }

    /// <summary>Adds a finding to the status if the answers come from different clusters.</summary>
    public static void AddFinding(GetClusterStatusResponse status, AddressSurvey survey)
    {
        if (IsAlreadyReported(status) || FindDifference(survey.Answers) is not { } finding)
        {
            return;
        }

        // The last node of a lost cluster has shards too, but no leader. It must not hide the advice to restore.
        var isStateElsewhere = status.Counts.Shards == 0
            && survey.Answers.Any(answer => answer.Status is { Counts.Shards: > 0, LeaderNodeId: > 0 });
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

    /// <summary>Adds a finding for each member that is reported as down, but answers at a given address.</summary>
    public static void NameRunningNodes(GetClusterStatusResponse status, AddressSurvey survey)
    {
        var answers = survey.Answers.Where(answer => answer.Status.ClusterUid == status.ClusterUid).ToArray();

        // A node may have started since the status was read, so the newer view must miss it too.
        var view = answers.Select(answer => answer.Status)
            .FirstOrDefault(each => each.AnsweringNodeId == status.AnsweringNodeId, status);

        // The finding about an overloaded node already says why it answers late.
        foreach (var member in view.GetMembers().Where(member => IsUnreachable(member) && member.Overload is null))
        {
            var answer = answers.FirstOrDefault(each => each.Status.AnsweringNodeId == member.NodeId);
            var isReportedDown = status.Health.NodeFindings.Any(
                each => each.Is(Checks.NodeDown) && each.NodeIds.Contains(member.NodeId));
            if (answer is not null && isReportedDown)
            {
                status.Health.NodeFindings.Add(DescribeRunningNode(member, answer.Address));
            }
        }
    }

    private static HealthFinding DescribeRunningNode(NodeStatus member, string address)
    {
        var finding = Findings.Error(
            $"node {member.NodeId} runs, and answers at {address}, but not at its Raft port, {member.RaftAddress}",
            "check that the firewall lets the other nodes reach that port, and that its -raft-addr listens there",
            member.NodeId);
        finding.Check = Checks.ProbeRaftPort.Name;
        finding.Summary.Essential = finding.Advice;
        return finding;
    }

    private static bool IsAlreadyReported(GetClusterStatusResponse status) =>
        status.Health.NodeFindings.Any(finding => finding.Is(Checks.SecondCluster));

    private static bool IsUnreachable(NodeStatus member) =>
        member.CallFailure is NodeCallFailure.ConnectionRefused or NodeCallFailure.NoRoute or NodeCallFailure.TimedOut;

    private static HealthFinding? FindDifference(ImmutableArray<StatusSurvey.Answer> answers)
    {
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
