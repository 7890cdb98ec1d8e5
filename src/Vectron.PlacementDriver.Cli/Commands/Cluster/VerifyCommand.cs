using System.CommandLine;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>
/// <c>verify</c>: fetches the state from every node, and checks that it is valid and identical on all nodes.
/// </summary>
internal static class VerifyCommand
{
    // Worker heartbeats keep changing the state, so the nodes rarely return the same revision on the first attempt.
    private const int MaxAttempts = 5;

    /// <summary>Builds the command. The exit code is 7 if a check fails.</summary>
    public static Command Build() => new Command(
        "verify", "Checks that every key belongs to one shard, that every shard has valid replicas, and that all nodes serve the same state").WithReport(
        async (session, cancellationToken) =>
        {
            var status = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
            var (pictures, skipped) = await FetchAllAsync(session, status, cancellationToken);
            if (pictures.Count == 0)
            {
                throw new InvalidDataException("no node can be reached at the address that it advertises to clients: " + string.Join("; ", skipped.Select(finding => finding.What)));
            }

            var newest = pictures.MaxBy(item => item.Picture.Revision).Picture;
            var (referenceNode, referencePicture) = pictures[0];
            var findings = skipped
                .Concat(pictures.Skip(1).SelectMany(item => InvariantChecks.Compare(DescribeNode(item.Node), item.Picture, DescribeNode(referenceNode), referencePicture)))
                .Concat(InvariantChecks.Run(newest));
            return new VerifyReport(
                newest.Revision,
                [.. pictures.Select(item => item.Node.NodeId)],
                HaveSameRevision(pictures),
                newest.Collections.Count,
                newest.Shards.Count,
                newest.Workers.Count,
                [.. findings.OrderByDescending(finding => finding.Severity)])
            {
                SkippedNodes = [.. status.Nodes.Where(node => node.Member && pictures.All(item => item.Node.NodeId != node.NodeId)).Select(node => node.NodeId)],
            };
        });

    private static async Task<(List<(NodeStatus Node, ClusterPicture Picture)> Pictures, List<DoctorFinding> Skipped)> FetchAllAsync(
        Session session, GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        var clients = status.Nodes
            .Where(node => node.Member && node.GrpcAddress.Length > 0)
            .Select(node => (Node: node, Client: session.CreateNodeClient(node.GrpcAddress)))
            .ToArray();
        try
        {
            var failed = new Dictionary<ulong, DoctorFinding>();
            for (var attempt = 1; ; attempt++)
            {
                var results = await Task.WhenAll(clients
                    .Where(item => !failed.ContainsKey(item.Node.NodeId))
                    .Select(item => FetchAsync(item.Node, item.Client, cancellationToken)));
                foreach (var (node, _, problem) in results.Where(item => item.Problem is not null))
                {
                    failed.Add(node.NodeId, problem!);
                }

                var pictures = results.Where(item => item.Picture is not null).Select(item => (item.Node, item.Picture!)).ToList();
                if (attempt == MaxAttempts || HaveSameRevision(pictures))
                {
                    return (pictures, [.. failed.Values, .. FindNodesWithoutAddress(status)]);
                }
            }
        }
        finally
        {
            foreach (var (_, client) in clients)
            {
                await client.DisposeAsync();
            }
        }
    }

    private static async Task<(NodeStatus Node, ClusterPicture? Picture, DoctorFinding? Problem)> FetchAsync(
        NodeStatus node, PlacementDriverClient client, CancellationToken cancellationToken)
    {
        try
        {
            return (node, await client.GetPictureAsync(new WatchRequest(), null, cancellationToken), null);
        }
        catch (PlacementDriverException failure)
        {
            var reason = failure.Detail.Length > 0 ? failure.Detail.Replace($"{node.GrpcAddress}: ", "", StringComparison.Ordinal) : "it did not answer in time";

            // A node that is down has a Problem. That is only a warning, because the node cannot serve wrong data. A
            // running node gets an error, because it may be serving a wrong state.
            return (node, null, new DoctorFinding(
                node.Problem.Length == 0 ? DoctorSeverity.Error : DoctorSeverity.Warning,
                "node-silent",
                $"{DescribeNode(node)} was not compared: {reason}",
                GetAdviceForSilentNode(node)));
        }
    }

    private static string GetAdviceForSilentNode(NodeStatus node) => node switch
    {
        { Problem.Length: > 0 } => "start it, then run 'vectron-pd verify' again",
        { WaitingFor.Length: > 0 } => "see its log, and run 'vectron-pd doctor'",
        _ => "run 'vectron-pd verify' from a host that can reach the nodes' advertised addresses, "
            + "for example from a container; see also 'vectron-pd doctor'",
    };

    // A node that has never served requests has no gRPC address in the state. It cannot be compared. It is reported if
    // it did not answer the driver (Problem), or says that it does not serve (WaitingFor).
    private static IEnumerable<DoctorFinding> FindNodesWithoutAddress(GetClusterStatusResponse status) => status.Nodes
        .Where(node => node.Member && node.GrpcAddress.Length == 0)
        .Where(node => node.Problem.Length > 0 || node.WaitingFor.Length > 0)
        .Select(node => new DoctorFinding(
            node.Problem.Length == 0 ? DoctorSeverity.Error : DoctorSeverity.Warning,
            "node-silent",
            $"node {node.NodeId} at {node.RaftAddress} was not compared: {(node.Problem.Length > 0 ? node.Problem : node.WaitingFor)}",
            "see its log, and run 'vectron-pd doctor'"));

    private static bool HaveSameRevision(List<(NodeStatus Node, ClusterPicture Picture)> pictures) =>
        pictures.Select(item => item.Picture.Revision).Distinct().Count() <= 1;

    private static string DescribeNode(NodeStatus node) => $"node {node.NodeId} at {node.GrpcAddress}";
}
