using System.CommandLine;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>
/// <c>verify</c>: fetches the state from every node, and checks that it is valid and identical on all nodes.
/// </summary>
internal static class VerifyCommand
{
    // Worker heartbeats keep changing the state, so the nodes rarely return the same revision on the first attempt.
    private const int MaxAttempts = 5;

    /// <summary>Builds the command. The exit code is 7 if a check fails or a node is not compared.</summary>
    public static Command Build() => new Command(
        "verify",
        "Checks that every key belongs to one shard, that every shard has valid replicas, "
        + "and that all nodes serve the same state").WithReport(BuildReportAsync);

    private static async Task<Report> BuildReportAsync(Session session, CancellationToken cancellationToken)
    {
        var status = await session.FetchStatusAsync(cancellationToken);
        var members = status.Nodes.Where(node => node.Member).ToArray();
        var (states, fetchFailures) = await FetchAllAsync(session, members, cancellationToken);
        DoctorFinding[] notComparedFindings = [.. fetchFailures, .. CheckMembersWithoutAddress(members)];
        if (states.Count == 0)
        {
            var reasons = string.Join("; ", notComparedFindings.Select(finding => finding.What));
            throw new InvalidDataException(
                $"no node can be reached at the address that it advertises to clients: {reasons}");
        }

        var newest = states.Select(state => state.Picture).MaxBy(picture => picture.Revision)!;
        DoctorFinding[] findings =
            [.. notComparedFindings, .. CompareWithFirstNode(states), .. InvariantChecks.Run(newest)];
        var comparedIds = states.Select(state => state.Node.NodeId).ToArray();
        var skippedIds = members.Select(member => member.NodeId).Where(id => !comparedIds.Contains(id));
        return new VerifyReport(
            newest.Revision,
            Nodes: [.. comparedIds],
            EqualRevision: HaveSameRevision(states),
            newest.Collections.Count,
            newest.Shards.Count,
            newest.Workers.Count,
            [.. findings.OrderByDescending(finding => finding.Severity)])
        {
            SkippedNodes = [.. skippedIds],
        };
    }

    private static async Task<FetchedStates> FetchAllAsync(
        Session session, NodeStatus[] members, CancellationToken cancellationToken)
    {
        var connections = members
            .Where(HasGrpcAddress)
            .Select(node => new Connection(node, session.CreateNodeClient(node.GrpcAddress)))
            .ToArray();
        try
        {
            return await FetchUntilSameRevisionAsync(connections, cancellationToken);
        }
        finally
        {
            foreach (var connection in connections)
            {
                await connection.Client.DisposeAsync();
            }
        }
    }

    // A node that has never served requests has no gRPC address in the state, so it cannot be compared.
    private static bool HasGrpcAddress(NodeStatus node) => node.GrpcAddress.Length > 0;

    private static async Task<FetchedStates> FetchUntilSameRevisionAsync(
        Connection[] connections, CancellationToken cancellationToken)
    {
        var failuresByNodeId = new Dictionary<ulong, DoctorFinding>();
        for (var attempt = 1; ; attempt++)
        {
            // A node that has failed once is not asked again.
            var fetches = connections
                .Where(connection => !failuresByNodeId.ContainsKey(connection.Node.NodeId))
                .Select(connection => FetchOneAsync(connection, cancellationToken));
            var states = new List<NodeState>();
            foreach (var (node, picture, failure) in await Task.WhenAll(fetches))
            {
                if (failure is null)
                {
                    states.Add(new NodeState(node, picture!));
                }
                else
                {
                    failuresByNodeId.Add(node.NodeId, failure);
                }
            }

            if (attempt == MaxAttempts || HaveSameRevision(states))
            {
                return new FetchedStates(states, [.. failuresByNodeId.Values]);
            }
        }
    }

    // Returns either a picture or a failure.
    private static async Task<(NodeStatus Node, ClusterPicture? Picture, DoctorFinding? Failure)> FetchOneAsync(
        Connection connection, CancellationToken cancellationToken)
    {
        var (node, client) = connection;
        try
        {
            var picture = await client.GetPictureAsync(new WatchRequest(), null, cancellationToken);
            return (node, picture, Failure: null);
        }
        catch (PlacementDriverException failure)
        {
            var detailWithoutAddress = failure.Detail.Replace($"{node.GrpcAddress}: ", "", StringComparison.Ordinal);
            var reason = failure.Detail.Length > 0 ? detailWithoutAddress : "it did not answer in time";
            var problem = $"{DescribeNode(node)} was not compared: {reason}";
            return (node, Picture: null, CreateNotComparedFinding(node, problem, GetAdviceAfterFailedFetch(node)));
        }
    }

    // Problem says why a node did not answer when the driver collected the status.
    private static bool IsDown(NodeStatus node) => node.Problem.Length > 0;

    private static bool IsWaitingToServe(NodeStatus node) => node.WaitingFor.Length > 0;

    private static DoctorFinding CreateNotComparedFinding(NodeStatus node, string problem, string advice)
    {
        // A node that is down cannot serve a wrong state, but a running node can.
        var severity = IsDown(node) ? DoctorSeverity.Warning : DoctorSeverity.Error;
        return new DoctorFinding(severity, Checks.Verify.NodeSilent.Name, problem, advice);
    }

    private static string GetAdviceAfterFailedFetch(NodeStatus node)
    {
        if (IsDown(node))
        {
            return "bring it back as 'vectron-pd doctor' advises, then run 'vectron-pd verify' again";
        }

        if (IsWaitingToServe(node))
        {
            return "see its log, and run 'vectron-pd doctor'";
        }

        return "run 'vectron-pd verify' from a host that can reach the nodes' advertised addresses, "
            + "for example from a container; see also 'vectron-pd doctor'";
    }

    private static IEnumerable<DoctorFinding> CheckMembersWithoutAddress(NodeStatus[] members)
    {
        foreach (var node in members.Where(member => !HasGrpcAddress(member)))
        {
            var hasKnownReason = IsDown(node) || IsWaitingToServe(node);
            if (!hasKnownReason)
            {
                // The report lists this node as skipped, but there is nothing more to say about it.
                continue;
            }

            var reason = IsDown(node) ? node.Problem : node.WaitingFor;
            var problem = $"node {node.NodeId} at {node.RaftAddress} was not compared: {reason}";
            yield return CreateNotComparedFinding(node, problem, "see its log, and run 'vectron-pd doctor'");
        }
    }

    private static IEnumerable<DoctorFinding> CompareWithFirstNode(List<NodeState> states)
    {
        var first = states[0];
        return states.Skip(1).SelectMany(other =>
            InvariantChecks.Compare(DescribeNode(other.Node), other.Picture, DescribeNode(first.Node), first.Picture));
    }

    private static bool HaveSameRevision(List<NodeState> states) =>
        states.Select(state => state.Picture.Revision).Distinct().Count() <= 1;

    private static string DescribeNode(NodeStatus node) => $"node {node.NodeId} at {node.GrpcAddress}";

    private sealed record Connection(NodeStatus Node, PlacementDriverClient Client);

    private sealed record NodeState(NodeStatus Node, ClusterPicture Picture);

    private sealed record FetchedStates(List<NodeState> States, DoctorFinding[] Failures);
}
