using System.Collections.Immutable;
using System.Globalization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Shards and where their replicas are.</summary>
internal sealed record ShardsReport(long Revision, ImmutableArray<ShardsReport.ShardRow> Shards) : Report
{
    /// <summary>Creates the report from a cluster state.</summary>
    /// <param name="picture">The cluster, with the health of its shards.</param>
    /// <param name="collection">Only shards of this collection; null for all.</param>
    /// <param name="worker">Only shards with a replica on this worker; null for all.</param>
    /// <param name="problemsOnly">Only shards with a problem.</param>
    public static ShardsReport Of(ClusterPicture picture, string? collection, ulong? worker, bool problemsOnly) =>
        new(picture.Revision, [.. picture.Shards.Values
            .Where(shard => collection is null || shard.Collection == collection)
            .Where(shard => worker is not { } id || shard.Replicas.Contains(id))
            .Where(shard => !problemsOnly || !shard.Retiring)
            .Select(shard => new ShardRow(
                shard.ShardId,
                shard.Collection,
                shard.KeyRangeStart,
                shard.KeyRangeEnd,
                shard.Epoch,
                shard.LeaderId,
                [.. shard.Replicas],
                shard.Retiring ? "retiring" : string.Join(", ", shard.Health?.Problems ?? []),
                shard.PlacementReason,
                shard.Health?.Status ?? ReportedHealth.Unknown))
            .Where(shard => !problemsOnly || shard.Problem.Length > 0)]);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = Sheet.Create("shard#", "collection", "from", "to", "epoch#", "leader#", "replicas", "health", "");
        foreach (var shard in Shards)
        {
            table.Add(
                Sheet.Of(shard.ShardId), shard.Collection, FormatKey(shard.KeyRangeStart), FormatKey(shard.KeyRangeEnd),
                Sheet.Of(shard.Epoch), shard.LeaderId == 0 ? "-" : Sheet.Of(shard.LeaderId), Sheet.Of(shard.Replicas),
                shard.Health, shard.Problem == shard.Health ? "" : shard.Problem);
        }

        Sheet.Write(console, table);
    }

    private static string FormatKey(ulong key) => key.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>One shard.</summary>
    internal sealed record ShardRow(
        ulong ShardId,
        string Collection,
        ulong KeyRangeStart,
        ulong KeyRangeEnd,
        ulong Epoch,
        ulong LeaderId,
        ImmutableArray<ulong> Replicas,
        string Problem,
        string PlacementReason,
        string Health);
}
