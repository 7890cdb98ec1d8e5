using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary>
/// <c>import FROM</c>: imports the workers and collections of an existing driver into an empty cluster.
/// </summary>
internal static class ImportCommand
{
    private static readonly Argument<string> SourceAddresses = new("from")
    {
        Description =
            "Addresses of the old driver's nodes, host:port, separated by commas; all must return the same state",
        HelpName = "host:port,...",
    };

    private static readonly Option<int?> ReplicationFactor = new("--replication-factor")
    {
        Description = "Replicas of each shard, as in the old driver (default: what each collection's shards show)",
    };

    /// <summary>
    /// Builds the command. The exit code is 7 if a dry run finds blocking problems, and 5 if the import is refused.
    /// </summary>
    public static Command Build() => new Command(
        "import", "Imports the workers and collections of an existing driver into an empty cluster")
    {
        SourceAddresses, ReplicationFactor, ChangeCommand.DryRun,
    }.WithReport(ImportAsync);

    private static async Task<Report> ImportAsync(Session session, CancellationToken cancellationToken)
    {
        var source = session.GetRequired(SourceAddresses);
        var replicationFactor = session.Get(ReplicationFactor);
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var (cluster, differences) = await ReadOldClusterAsync(session, source, cancellationToken);
        var (obstacles, notes) = TakeoverChecks.Run(cluster, replicationFactor);
        var isDryRun = session.Get(ChangeCommand.DryRun);
        var report = ImportReport.Of(cluster, source, isDryRun, obstacles: [.. differences, .. obstacles], notes);
        if (!report.Obstacles.IsEmpty)
        {
            return report;
        }

        var parts = ImportRequestBuilder.Build(cluster, replicationFactor, source);
        var refusal = await FindRefusalReasonAsync(session, parts, cancellationToken);
        if (refusal is not null)
        {
            return report with { Obstacles = [refusal] };
        }

        if (isDryRun)
        {
            return report;
        }

        var revision = await SendAsync(session, parts, cancellationToken);
        return report with { Done = true, Revision = revision };
    }

    private static async Task<(OldClusterState Cluster, ImmutableArray<string> Differences)> ReadOldClusterAsync(
        Session session, string source, CancellationToken cancellationToken)
    {
        var addresses = source.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (addresses.Length == 0)
        {
            throw new UsageException("the argument 'from' is empty: give the addresses of the old driver");
        }

        var firstAddress = addresses[0];
        await EnsureDifferentClusterAsync(session, firstAddress, cancellationToken);
        var firstRead = await OldDriverReader.ReadAsync(firstAddress, session.Timeout, cancellationToken);

        // Read the other nodes, because they can disagree. Then read the first node again, because a single read is
        // not a consistent snapshot.
        var differences = ImmutableArray.CreateBuilder<string>();
        foreach (var address in addresses.Skip(1).Append(firstAddress))
        {
            var otherRead = await OldDriverReader.ReadAsync(address, session.Timeout, cancellationToken);
            if (firstRead.FindDifference(otherRead) is { } difference)
            {
                differences.Add(DescribeDifference(firstAddress, address, difference));
            }
        }

        return (firstRead, differences.ToImmutable());
    }

    // Refuses an import from the new cluster itself. No other check would catch this mistake.
    private static async Task EnsureDifferentClusterAsync(
        Session session, string source, CancellationToken cancellationToken)
    {
        var sourceUid = await OldDriverReader.GetClusterUidAsync(source, session.Timeout, cancellationToken);
        if (string.IsNullOrEmpty(sourceUid))
        {
            return;
        }

        var targetStatus = await session.FetchLocalStatusAsync(cancellationToken);
        if (targetStatus.ClusterUid == sourceUid)
        {
            throw new UsageException($"{source} is a node of the new cluster: give the address of the old driver");
        }
    }

    private static string DescribeDifference(string firstAddress, string address, string difference)
    {
        if (address == firstAddress)
        {
            return $"the state of {address} changed between two reads, "
                + $"which suggests that a shard is being moved or a collection is being created: {difference}";
        }

        return $"{firstAddress} and {address} return different states: {difference}. "
            + "Specify only the node that the workers use, which every worker's log names last. "
            + "If their logs differ, do not take over";
    }

    private static async Task<string?> FindRefusalReasonAsync(
        Session session, ImmutableArray<ImportClusterRequest> parts, CancellationToken cancellationToken)
    {
        var dryRun = parts[0].Clone();
        dryRun.DryRun = true;
        dryRun.Size = ImportRequestBuilder.Measure(parts);
        try
        {
            await session.Admin.ImportClusterAsync(dryRun, null, cancellationToken);
            return null;
        }
        catch (PlacementDriverException driverError) when (driverError.StatusCode
            is StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.ResourceExhausted)
        {
            return driverError.Detail;
        }
    }

    private static async Task<long> SendAsync(
        Session session, ImmutableArray<ImportClusterRequest> parts, CancellationToken cancellationToken)
    {
        long revision = 0;
        foreach (var part in parts)
        {
            var response = await session.Admin.ImportClusterAsync(part, null, cancellationToken);
            revision = response.Value.Revision;
            if (parts.Length > 1)
            {
                CommandOutput.WriteHint(string.Create(
                    CultureInfo.InvariantCulture, $"part {part.Part + 1} of {parts.Length} was imported"));
            }
        }

        return revision;
    }
}
