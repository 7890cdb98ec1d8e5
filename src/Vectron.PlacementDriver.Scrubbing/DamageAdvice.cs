using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Tells the operator what becomes of the replicas that a scrub has found to disagree.</summary>
/// <remarks>The advice never suggests writing or deleting the ids again, which damages unchanged workers.</remarks>
public static class DamageAdvice
{
    private const int MaxShardsShown = 5;

    /// <summary>Asks the driver about the first such shards, and returns the advice; no lines if all agree.</summary>
    public static async Task<ImmutableArray<string>> ReadAsync(
        ScrubOutcome report, PlacementDriverAdmin admin, CancellationToken cancellationToken)
    {
        var ids = FindShards(report).Take(MaxShardsShown).Select(shard => shard.ShardId);
        try
        {
            var current = report.DryRun ? [] : await CopyListing.ReadListedAsync(admin, ids, cancellationToken);
            return Describe(report, current);
        }
        catch (PlacementDriverException)
        {
            // The findings are still worth showing, and the general advice still holds.
            return Describe(report, current: []);
        }
    }

    /// <summary>Returns the lines of the advice.</summary>
    /// <param name="report">The scrub's outcome.</param>
    /// <param name="current">Some of its shards, as the driver describes them after the scrub.</param>
    public static ImmutableArray<string> Describe(ScrubOutcome report, ImmutableArray<ShardCopies> current)
    {
        var lines = ImmutableArray.CreateBuilder<string>();
        if (report.Copies.Any(copy => copy.Stale > 0 || !copy.DifferingIds.IsEmpty))
        {
            lines.Add("A scrub cannot tell a lost insert from a missed delete. "
                + "Check the ids, which --output json lists, against your source.");
        }

        var explained = current.Where(shard => shard.RepairOutlook.Length > 0).ToArray();
        lines.AddRange(explained.Select(shard => shard.RepairOutlook));
        var others = FindShards(report).ExceptBy(explained.Select(shard => shard.ShardId), shard => shard.ShardId);
        foreach (var shards in others.GroupBy(HasFullSnapshots))
        {
            lines.Add(shards.Key ? AdviseRepair([.. shards]) : AdviseNewCollection(report, shards));
        }

        return lines.ToImmutable();
    }

    private static IEnumerable<ShardCopies> FindShards(ScrubOutcome report)
    {
        var ids = report.Copies
            .Where(copy => !copy.SearchOnly && copy.Missing + copy.Stale + copy.DifferingIds.Length > 0)
            .Select(copy => copy.ShardId)
            .ToHashSet();
        return report.ShardsWithFindings.Where(shard => ids.Contains(shard.ShardId));
    }

    private static bool HasFullSnapshots(ShardCopies shard) =>
        shard.Copies.All(copy => copy.SearchOnly || copy.FullSnapshots);

    private static string AdviseRepair(ShardCopies[] shards)
    {
        var command = shards.All(shard => shard.Collection == shards[0].Collection)
            ? ShellCommand.Of("repair", shards[0].Collection)
            : ShellCommand.Of("repair --all");
        return $"To replace damaged copies, run {command}. It first shows what would be lost.";
    }

    private static string AdviseNewCollection(ScrubOutcome report, IEnumerable<ShardCopies> shards) =>
        "Workers without full_snapshots cannot fill a new copy, so load "
        + $"{report.DescribeCollections(shards.Select(shard => shard.ShardId))} again from your source, "
        + "under a new name.";
}
