using System.Reflection;
using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Commands.Cluster;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Debugging;

/// <summary>
/// Fetches the parts of a bug report: first the status, which names the members, and then all other parts at once.
/// A part that fails does not affect the others.
/// </summary>
internal sealed class DebugCollector(Session session, int[] httpPorts)
{
    private const int HistoryEntries = 1_000;

    // With the default timeout of 10 s, the command ends within half a minute.
    private const double TimeoutsInTotal = 2.7;

    private static readonly string[] ReportNames =
        ["status", "doctor", "members", "settings", "workers", "collections", "shard-problems", "moves", "history"];

    private readonly DebugArchive archive = new();

    /// <summary>Fetches what it can.</summary>
    public async Task<DebugArchive> CollectAsync(CancellationToken cancellationToken)
    {
        using var timeLimit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeLimit.CancelAfter((int)Math.Min(session.Timeout.TotalMilliseconds * TimeoutsInTotal, int.MaxValue));

        var status = await TryFetchStatusAsync(timeLimit.Token);
        archive.Add("versions", DescribeVersions(status));
        await Task.WhenAll(AddReportsAsync(status, timeLimit.Token), AddMetricsAsync(status, timeLimit.Token));

        cancellationToken.ThrowIfCancellationRequested();
        return archive;
    }

    private async Task<GetClusterStatusResponse?> TryFetchStatusAsync(CancellationToken cancellationToken)
    {
        try
        {
            var status = await new DoctorStatusReader(session).ReadAsync(cancellationToken);
            await GivenAddressCheck.RunAsync(session, status, cancellationToken);
            return status;
        }
        catch (Exception failure) when (failure is PlacementDriverException or OperationCanceledException)
        {
            var (exitCode, reason) = Explain(failure);
            archive.StatusOutcome = exitCode;
            archive.AddMissing(string.Join(", ", ReportNames), reason);
            return null;
        }
    }

    private async Task AddReportsAsync(GetClusterStatusResponse? status, CancellationToken cancellationToken)
    {
        if (status is null)
        {
            return;
        }

        archive.Add("status", StatusReport.Of(status));
        archive.Add("doctor", DoctorCommand.CreateReport(session, status));
        archive.Add("members", MembersReport.Of(status, showsFormerMembers: true));

        // Without a leader, only a node's own state can be read. The node that gave the status knows the most.
        archive.MayBeOutdated = status.Health.Status == ClusterVerdict.Unavailable;
        var call = new PlacementCallOptions { Consistency = archive.MayBeOutdated ? Consistency.Local : null };
        var bestAddress = status.Nodes.FirstOrDefault(node => node.NodeId == status.AnsweringNodeId)?.GrpcAddress;
        var addresses = GlobalOptions.GetAddresses(session.ParseResult).OrderBy(address => address != bestAddress);
        await using var client = Session.CreateClient(session.ParseResult, [.. addresses]);
        await AddStateReportsAsync(session with { Client = client }, call, cancellationToken);
    }

    private Task AddStateReportsAsync(Session source, PlacementCallOptions call, CancellationToken token)
    {
        var picture = source.Client.GetPictureAsync(ClusterStateReader.CreateSummaryRequest(), call, token);
        return Task.WhenAll(
            TryAddAsync("settings", ReadSettingsAsync()),
            TryAddAsync("workers", ReadWorkersAsync()),
            TryAddAsync("collections", ReadCollectionsAsync()),
            TryAddAsync("shard-problems", ReadShardProblemsAsync()),
            TryAddAsync("moves", ReadMovesAsync()),
            TryAddAsync("history", ReadHistoryAsync()));

        async Task<Report> ReadSettingsAsync() =>
            SettingsReport.Of((await source.Admin.GetSettingsAsync(call, token)).Value, null);

        async Task<Report> ReadWorkersAsync()
        {
            var scheduling = await SchedulingReader.FetchWithTooLongListsAsync(source.Admin, call, token);
            return WorkersReport.Of(await picture, scheduling) with { ShowAllColumns = true };
        }

        async Task<Report> ReadCollectionsAsync() => CollectionsReport.Of(await picture);

        async Task<Report> ReadShardProblemsAsync() =>
            ShardsReport.Of(await picture, collection: null, workerId: null, problemsOnly: true);

        async Task<Report> ReadMovesAsync() =>
            MovesReport.Of((await source.Admin.GetProgressAsync(new GetProgressRequest(), call, token)).Value);

        async Task<Report> ReadHistoryAsync()
        {
            var request = new GetHistoryRequest { Limit = HistoryEntries };
            return HistoryReport.Of(request, (await source.Admin.GetHistoryAsync(request, call, token)).Value);
        }
    }

    private async Task TryAddAsync(string name, Task<Report> read)
    {
        try
        {
            archive.Add(name, await read);
        }
        catch (Exception failure) when (failure is PlacementDriverException or OperationCanceledException)
        {
            archive.AddMissing(name, Explain(failure).Reason);
        }
    }

    private async Task AddMetricsAsync(GetClusterStatusResponse? status, CancellationToken cancellationToken)
    {
        var client = new MetricsClient(GlobalOptions.GetSecurity(session.ParseResult), session.Timeout);
        try
        {
            await Task.WhenAll(ListNodes(status).Select(node => TryAddNodeAsync(node.Name, node.Address, node.Port)));
        }
        catch (UsageException wrongPorts)
        {
            archive.AddMissing("metrics", wrongPorts.Message);
        }

        async Task TryAddNodeAsync(string name, string address, int port)
        {
            if (ProxyTarget.TrySplit(address) is not var (host, _))
            {
                archive.AddMissing(name, "the node has not announced a usable address");
                return;
            }

            try
            {
                archive.Add(name, await client.ReadAsync(host, port, cancellationToken));
            }
            catch (Exception failure) when (failure is HttpRequestException or UriFormatException
                or OperationCanceledException)
            {
                archive.AddMissing(name, Explain(failure).Reason);
            }
        }
    }

    // If the members are unknown, the addresses on the command line stand for them. A node that answers no call may
    // still serve its metrics.
    private IEnumerable<(string Name, string Address, int Port)> ListNodes(GetClusterStatusResponse? status)
    {
        var members = status?.GetMembers() ?? [];
        var prefix = members.Length > 0 ? "metrics/node" : "metrics/address";
        if (members.Length == 0)
        {
            members = [.. GlobalOptions.GetAddresses(session.ParseResult)
                .Select((address, i) => new NodeStatus { NodeId = (ulong)i + 1, GrpcAddress = address })];
        }

        return HttpPorts.Assign(members, httpPorts)
            .Select(node => ($"{prefix}-{node.Member.NodeId}", node.Member.GrpcAddress, node.Port));
    }

    private (ExitCode Code, string Reason) Explain(Exception failure) => failure switch
    {
        PlacementDriverException => CommandExtensions.Explain(failure, session.ParseResult)!.Value,
        OperationCanceledException => (ExitCode.Unreachable, "the command ran out of time; raise --timeout"),
        _ => (ExitCode.Unreachable, failure.Message),
    };

    private static string DescribeVersions(GetClusterStatusResponse? status)
    {
        var ownVersion = typeof(DebugCollector).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        List<string> lines =
        [
            $"collected at {Display.FormatTime(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds())}",
            $"vectron-pd: {ownVersion?.InformationalVersion}, on {RuntimeInformation.OSDescription}, "
                + $"{RuntimeInformation.ProcessArchitecture}",
        ];
        if (status is not null)
        {
            lines.AddRange(status.Nodes.Select(
                node => $"node {node.NodeId}: {(node.Version.Length > 0 ? node.Version : "unknown")}"));
            lines.Add($"feature level: {status.FeatureLevel}");
        }

        return string.Join('\n', lines) + '\n';
    }
}
