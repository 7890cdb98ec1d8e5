using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Follows a client's call step by step, so that an operator knows where to look even if no check knows the cause.
/// A step is ok only if it was seen to work.
/// </summary>
internal static class CallPath
{
    private static readonly PathStep Nodes = new("nodes", "the nodes answer clients");
    private static readonly PathStep Leader = new("leader", "the nodes reach each other, and have a leader");
    private static readonly PathStep Heartbeats = new("heartbeats", "the workers reach the driver");
    private static readonly PathStep Shards = new("shards", "the shards have leaders");
    private static readonly PathStep Reads = new("reads", "the workers answer reads");
    private static readonly PathStep Gateways = new("gateways", "gateways, their proxies, writes and searches");

    /// <summary>The path if no node gave its status.</summary>
    public static PathStep[] WithoutAnswer(AddressSurvey survey) =>
        [Nodes.WithFailures(survey.DescribeFailures()), Leader, Heartbeats, Shards, Reads, Gateways];

    /// <summary>Judges each step.</summary>
    /// <param name="status">The status with all findings.</param>
    /// <param name="survey">What the given addresses answered.</param>
    /// <param name="probe">What the workers answered; null if the nodes failed to send the routes.</param>
    public static PathStep[] Of(GetClusterStatusResponse status, AddressSurvey survey, ProbeResult? probe)
    {
        var nodes = CheckNodes(status, survey, hasRoutes: probe is not null);
        var leader = Leader.WithFailures(FindPeerFailures(status, survey));
        if (status.Health.Status == ClusterVerdict.Unavailable)
        {
            return [nodes, leader, Heartbeats, Shards, Reads, Gateways];
        }

        return [nodes, leader, CheckHeartbeats(status), CheckShards(status, probe), CheckReads(probe), Gateways];
    }

    /// <summary>Whether workers were asked, and no read failed.</summary>
    public static bool DoReadsWork(IEnumerable<PathStep> path) =>
        path.Any(step => step.Step == Reads.Step && step.Result == PathStep.Ok);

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

        if (!hasRoutes)
        {
            yield return "they gave their status, but not the routes";
        }
    }

    private static bool IsUnavailable(GetClusterStatusResponse status) =>
        status.LeaderNodeId == 0 || status.Health?.Status == ClusterVerdict.Unavailable;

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

    private static PathStep CheckHeartbeats(GetClusterStatusResponse status)
    {
        // The first releases do not count the workers by their status.
        if (status.Health.Workers.Count == 0)
        {
            return Heartbeats;
        }

        var total = status.Counts.Workers - Count(status.Health.Workers, "retired");
        var workers = Plural.Of(total, "worker");
        List<string> failures = total == 0 ? ["no worker has registered"] : [];
        if (Count(status.Health.Workers, "silent", "down", "joining") is > 0 and var silentCount)
        {
            failures.Add($"no heartbeats from {silentCount} of {workers}");
        }

        if (status.Health.Findings.FirstOrDefault(finding => finding.Is(Checks.WorkerSuspect)) is { } suspects)
        {
            failures.Add($"a closed connection or an overdue heartbeat at {suspects.Count} of {workers}");
        }

        if (status.Health.NodeFindings.Any(finding => finding.Is(Checks.WorkerUnknown)))
        {
            failures.Add("an unknown worker is refused");
        }

        return Heartbeats.WithFailures(failures);
    }

    private static PathStep CheckShards(GetClusterStatusResponse status, ProbeResult? probe)
    {
        // The first releases do not know whether a shard's replicas run.
        if (status.Health.Shards.Count == 0)
        {
            return Shards;
        }

        // A new shard has no leader at first, which is no failure.
        var startingCount = status.Health.Findings.FirstOrDefault(each => each.Is(Checks.ShardsStarting))?.Count ?? 0;
        if (status.Counts.Shards == startingCount)
        {
            return Shards with { Details = [startingCount == 0 ? "there are no shards" : "all shards are starting"] };
        }

        var shards = Plural.Of(status.Counts.Shards, "shard");
        List<string> failures = [];
        if (status.Counts.LeaderlessShards - startingCount is > 0 and var leaderlessCount)
        {
            failures.Add($"no serving leader for {leaderlessCount} of {shards}");
        }

        // The state may still name a leader, but none lasts without a majority.
        if (Count(status.Health.Shards, "no majority", "none") is > 0 and var lostCount)
        {
            failures.Add($"no live majority for {lostCount} of {shards}");
        }

        // The state learns of leaders from heartbeats, so it can be late, or blind to workers that are cut off.
        if (failures.Count == 0 && probe is { UnreadShardCount: > 0 })
        {
            return Shards with { Details = [$"no read of {probe.UnreadShardCount} of {shards} succeeded"] };
        }

        var hasSilentWorkers = Count(status.Health.Workers, "silent", "down") > 0;
        if (failures.Count > 0 && hasSilentWorkers && probe is { HaveAllAnswered: true })
        {
            return Shards with { Details = ["the silent workers' reports are missing"] };
        }

        var step = Shards.WithFailures(failures);
        return startingCount == 0 ? step : step.Except(Plural.Of(startingCount, "starting shard"));
    }

    private static PathStep CheckReads(ProbeResult? probe)
    {
        if (probe is null || (probe.AnsweringIds.IsEmpty && probe.Failures.IsEmpty))
        {
            return Reads;
        }

        var step = Reads.WithFailures(probe.FindAllCauses()
            .GroupBy(failure => NameProblem(failure.Problem), failure => failure.Read.Worker.WorkerId)
            .Select(ids => $"{WorkerNames.Of([.. ids])}: {ids.Key}"));
        return probe.UncheckedIds.IsEmpty ? step : step.Except(WorkerNames.Of(probe.UncheckedIds));
    }

    private static string NameProblem(ProbeProblem problem) => problem switch
    {
        ProbeProblem.UnknownHost => "no such name",
        ProbeProblem.ClosedPort => "refused",
        ProbeProblem.ConnectTimeout or ProbeProblem.NoConnection => "no connection",
        ProbeProblem.BrokenConnection => "the connection fails",
        ProbeProblem.OtherProgram => "another program answers",
        ProbeProblem.ExpiredLease => "the lease is refused",
        ProbeProblem.RefusedEpoch => "the epoch is refused",
        ProbeProblem.Hang or ProbeProblem.NoAnswer => "no answer",
        _ => "reads fail",
    };

    private static int Count(IEnumerable<HealthCount> counts, params string[] statuses) =>
        counts.Where(entry => statuses.Contains(entry.Status)).Sum(entry => entry.Count);
}
