using System.Collections.Immutable;
using System.Globalization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists shards and the workers that hold their replicas.</summary>
internal sealed record ShardsReport(long Revision, ImmutableArray<ShardsReport.ShardRow> Shards) : Report
{
    /// <summary>Creates the report from a cluster state.</summary>
    /// <param name="snapshot">A snapshot of the cluster that includes shard health.</param>
    /// <param name="collection">The collection to filter by; null for all collections.</param>
    /// <param name="workerId">If not null, only shards with a replica on this worker are listed.</param>
    /// <param name="problemsOnly">Whether to list only shards that have a problem.</param>
    public static ShardsReport Of(ClusterPicture snapshot, string? collection, ulong? workerId, bool problemsOnly)
    {
        var shards = snapshot.Shards.Values;
        if (collection is not null)
        {
            shards = shards.Where(shard => shard.Collection == collection);
        }

        if (workerId is { } id)
        {
            shards = shards.Where(shard => shard.Replicas.Contains(id));
        }

        if (problemsOnly)
        {
            shards = shards.Where(HasProblem);
        }

        var rows = shards.Select(shard => CreateRow(shard, snapshot.ClockUnixMs));
        return new ShardsReport(snapshot.Revision, [.. rows]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        // A trailing # aligns a column to the right.
        var table = new TextTable(
            "shard#", "collection", "from", "to", "epoch#", "leader#", "replicas", "vectors#", "size#", "scrubbed",
            "health", "");
        foreach (var shard in Shards)
        {
            var problemUnlessRepeated = shard.Problem == shard.Health ? "" : shard.Problem;
            table.AddTextRow(
                Display.Format(shard.ShardId),
                shard.Collection,
                shard.KeyRangeStartHex,
                shard.KeyRangeEndHex,
                Display.Format(shard.Epoch),
                Display.FormatWorkerOrDash(shard.LeaderId),
                Display.Format(shard.Replicas),
                Display.FormatCountOrDash(shard.Vectors),
                Display.FormatBytesOrDash(shard.Bytes),
                FormatScrubAge(shard),
                shard.Health,
                problemUnlessRepeated);
        }

        Display.WriteTable(console, table);
    }

    private static bool HasProblem(ShardView shard) => !shard.Retiring && DescribeProblems(shard).Length > 0;

    private static string DescribeProblems(ShardView shard) => string.Join(", ", shard.Health.Problems);

    private static ShardRow CreateRow(ShardView shard, long nowUnixMs)
    {
        var problem = shard.Retiring ? StatusWords.ShardRetiring : DescribeProblems(shard);
        return new ShardRow(
            shard.ShardId,
            shard.Collection,
            shard.KeyRangeStart,
            shard.KeyRangeEnd,
            shard.Epoch,
            shard.LeaderId,
            [.. shard.Replicas],
            problem,
            shard.PlacementReason,
            shard.Health.Status,
            GetCleanScrubAgeMs(shard, nowUnixMs),
            shard.Size?.Vectors,
            shard.Size?.Bytes);
    }

    private static long? GetCleanScrubAgeMs(ShardView shard, long nowUnixMs)
    {
        var hasCleanScrub = shard.Health is { CleanScrubUnixMs: > 0 };
        return hasCleanScrub ? Math.Max(0, nowUnixMs - shard.Health.CleanScrubUnixMs) : null;
    }

    private static string FormatKey(ulong key) => key.ToString("x16", CultureInfo.InvariantCulture);

    private static string FormatScrubAge(ShardRow shard) =>
        shard.CleanScrubAgoMs is { } agoMs ? Display.FormatAge(TimeSpan.FromMilliseconds(agoMs)) : "-";

    /// <summary>One shard. <c>CleanScrubAgoMs</c> is null without a clean scrub, and so is an unknown size.</summary>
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
        long? CleanScrubAgoMs,
        long? Vectors,
        long? Bytes)
    {
        /// <summary>The first key as 16 hex digits. Programs such as jq round a number of this size.</summary>
        public string KeyRangeStartHex => FormatKey(KeyRangeStart);

        /// <summary>The last key as 16 hex digits.</summary>
        public string KeyRangeEndHex => FormatKey(KeyRangeEnd);
    }
}
