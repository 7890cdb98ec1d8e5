using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Follows a client's call step by step, so that an operator knows where to look even if no check knows the cause.
/// A step is ok only if it was seen to work.
/// </summary>
internal static class CallPath
{
    private static readonly PathStep Nodes = new("nodes", "the nodes answer clients");
    private static readonly PathStep Leader = new("leader", "the nodes reach each other, and have a leader");
    private static readonly PathStep Gateways = new("gateways", "gateways, their proxies, writes and searches");

    /// <summary>The path if no node gave its status.</summary>
    public static PathStep[] WithoutAnswer(AddressSurvey survey) =>
        [Nodes.WithFailures(survey.DescribeFailures()), Leader, .. WorkerSteps.Unchecked, Gateways];

    /// <summary>Judges each step.</summary>
    /// <param name="status">The status with all findings.</param>
    /// <param name="survey">What the given addresses answered.</param>
    /// <param name="probe">What the workers answered; null if the nodes failed to send the routes.</param>
    public static PathStep[] Of(GetClusterStatusResponse status, AddressSurvey survey, ProbeResult? probe)
    {
        var nodes = CheckNodes(status, survey, hasRoutes: probe is not null);
        var leader = Leader.WithFailures(FindPeerFailures(status, survey));
        var isUnavailable = status.Health.Status == ClusterVerdict.Unavailable;
        var workers = isUnavailable
            ? WorkerSteps.Unchecked
            : new WorkerSteps(status, probe ?? ProbeResult.None).Check();
        return [nodes, leader, .. workers, Gateways];
    }

    /// <summary>Says what was seen and what was not looked at; null if a finding or a step comes first.</summary>
    public static string? Suggest(
        IReadOnlyList<PathStep> path, IEnumerable<DoctorFinding> findings, ProbeResult probe)
    {
        if (!findings.All(finding => finding.IsHarmless) || path.Any(step => step.Result == PathStep.Failed))
        {
            return null;
        }

        return DescribeReads(path, probe) is { } seen
            ? $"{seen} Not looked at: the gateway and its proxy, writes, searches, and the workers' logs."
            : null;
    }

    private static string? DescribeReads(IReadOnlyList<PathStep> path, ProbeResult probe)
    {
        var errors = probe.Recovered.Concat(probe.Unconfirmed).Where(failure => !failure.MayBePacketLoss);
        if (errors.Select(failure => failure.Read.Worker.WorkerId).ToHashSet() is { Count: > 0 } failedIds)
        {
            return $"Some reads from {WorkerNames.Of(failedIds)} failed, as the table shows.";
        }

        if (probe.FindUnevenIds() is { IsEmpty: false } unevenIds)
        {
            var ids = unevenIds.Union(UnevenReads.FindAffectedIds(probe));
            var times = UnevenReads.CompareTimes(probe, ids) is { } comparison ? $": {comparison}" : "";
            return $"Reads from {WorkerNames.Of(ids)} were slow or had to be repeated{times}. "
                + $"If that recurs, {UnevenReads.Advise(probe, ids)}.";
        }

        var areAllOk = path.All(step => step.Result == PathStep.Ok || step == Gateways);
        return areAllOk ? "Reads work from here, which proves little unless this is a gateway's host." : null;
    }

    private static PathStep CheckNodes(GetClusterStatusResponse status, AddressSurvey survey, bool hasRoutes)
    {
        // The first refusals of a gateway look like a stranger's call.
        var step = Nodes.WithFailures(FindClientFailures(status, survey, hasRoutes));
        var hasRefusedCall = status.Health.NodeFindings.Any(finding => finding.Is(Checks.ClientRefused));
        return step.Result == PathStep.Ok && hasRefusedCall
            ? Nodes with { Details = ["a call was just refused; run doctor again"] }
            : step;
    }

    private static IEnumerable<string> FindClientFailures(
        GetClusterStatusResponse status, AddressSurvey survey, bool hasRoutes)
    {
        foreach (var failure in survey.DescribeFailures())
        {
            yield return failure;
        }

        // Such a node gives its own status, but no routes. If all nodes are like that, the next step says why.
        var hasLeader = status.Health.Status != ClusterVerdict.Unavailable;
        foreach (var answer in survey.Answers.Where(answer => hasLeader && IsUnavailable(answer.Status)))
        {
            yield return $"{answer.Address}: answers, but does not serve";
        }

        var findings = status.Health.NodeFindings;
        if (findings.Any(finding => finding.Is(Checks.SecondCluster)))
        {
            yield return "the addresses lead to different clusters";
        }

        if (findings.Any(IsAboutRefusedClients))
        {
            yield return "they refuse the credentials of a worker or gateway";
        }

        // The survey is newer than the status, and may show that a limit has refused this command.
        var limitFindings = survey.Answers.Select(answer => answer.Status).Prepend(status)
            .Select(view => LimitedClientChecker.Check(view).ToArray())
            .MaxBy(found => found.Length)!;
        foreach (var finding in limitFindings)
        {
            yield return finding.Summary.Brief;
        }

        if (!hasRoutes)
        {
            yield return "they gave their status, but not the routes";
        }
    }

    private static bool IsUnavailable(GetClusterStatusResponse status) =>
        status.LeaderNodeId == 0 || status.Health.Status == ClusterVerdict.Unavailable;

    private static bool IsAboutRefusedClients(HealthFinding finding) =>
        (finding.Is(Checks.ClientRefused) && finding.Degrades) || ClientCertificateChecker.IsRefusal(finding);

    private static IEnumerable<string> FindPeerFailures(GetClusterStatusResponse status, AddressSurvey survey)
    {
        if (status.Health.Status == ClusterVerdict.Unavailable)
        {
            yield return status.LeaderNodeId == 0
                ? $"node {status.AnsweringNodeId} knows no leader"
                : $"node {status.AnsweringNodeId} gets no confirmation from a leader";
        }

        // A link between two other members shows only in their own views.
        var memberIds = status.GetMembers().Select(member => member.NodeId).ToArray();
        GetClusterStatusResponse[] views =
        [
            status,
            .. survey.Answers.Select(answer => answer.Status)
                .Where(view => view.ClusterUid == status.ClusterUid && memberIds.Contains(view.AnsweringNodeId)),
        ];
        foreach (var member in status.GetMembers())
        {
            if (views.FirstOrDefault(view => Misses(view, member.NodeId)) is { } witness)
            {
                yield return $"node {witness.AnsweringNodeId} does not reach node {member.NodeId}";
            }
            else if (!member.IsServing() && status.LeaderNodeId != 0)
            {
                yield return $"node {member.NodeId} does not serve";
            }
        }
    }

    private static bool Misses(GetClusterStatusResponse view, ulong nodeId) =>
        view.GetMembers().Any(member => member.NodeId == nodeId && !member.HasAnswered());
}
