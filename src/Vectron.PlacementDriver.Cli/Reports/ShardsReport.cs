using System.Collections.Immutable;
using System.Globalization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists shards and the workers that hold their replicas.</summary>
internal sealed record ShardsReport(long Revision, ImmutableArray<ShardsReport.ShardRow> Shards) : Report
{
    /// <summary>Creates the report from a cluster state.</summary>
    /// <param name="snapshot">A snapshot of the cluster that includes shard health.</param>
    /// <param name="collection">The collection to filter by; null for all collections.</param>
    /// <param name="workerId">If not null, only shards with a replica on this worker are listed.</param>
    /// <param name="problemsOnly">Whether to list only shards that have a problem.</param>
    public static ShardsReport Of(ClusterPicture snapshot, string? collection, ulong? workerId, bool problemsOnly) =>
        new(snapshot.Revision, [.. snapshot.Shards.Values
            .Where(shard => collection is null || shard.Collection == collection)
            .Where(shard => workerId is not { } id || shard.Replicas.Contains(id))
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
                shard.Health?.Status ?? ReportedHealth.UnknownStatus,
                GetScrubAgeMs(shard.Health?.CleanScrubUnixMs ?? 0, snapshot.ClockUnixMs)))
            .Where(shard => !problemsOnly || shard.Problem.Length > 0)]);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = Display.CreateTable("shard#", "collection", "from", "to", "epoch#", "leader#", "replicas", "scrubbed", "health", "");
        foreach (var shard in Shards)
        {
            table.AddTextRow(
                Display.Format(shard.ShardId), shard.Collection, FormatKey(shard.KeyRangeStart), FormatKey(shard.KeyRangeEnd),
                Display.Format(shard.Epoch), shard.LeaderId == 0 ? "-" : Display.Format(shard.LeaderId), Display.Format(shard.Replicas),
                shard.CleanScrubAgoMs is { } agoMs ? Display.FormatAge(TimeSpan.FromMilliseconds(agoMs)) : "-",
                shard.Health, shard.Problem == shard.Health ? "" : shard.Problem);
        }

        Display.WriteTable(console, table);
    }

    private static long? GetScrubAgeMs(long scrubUnixMs, long nowUnixMs) =>
        scrubUnixMs > 0 ? Math.Max(0, nowUnixMs - scrubUnixMs) : null;

    private static string FormatKey(ulong key) => key.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>One shard. <c>CleanScrubAgoMs</c> is null if no clean scrub is recorded.</summary>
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
        string Health,
        long? CleanScrubAgoMs);
}
