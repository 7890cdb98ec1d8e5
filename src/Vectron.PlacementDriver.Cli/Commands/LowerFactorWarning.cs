using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Says which copies a lower replication factor deletes, and whether vectors may be lost.</summary>
internal static class LowerFactorWarning
{
    private const string NoWayBack = "They cannot come back: a worker without 'rejoin' never returns to a shard that "
        + "it has left, and workers without full_snapshots cannot fill a new replica";

    // A drain is refused until the factor is lower, and by then the driver has chosen, unless repairs are paused.
    private const string WhichCopiesStay =
        "The driver chooses which copies stay, so some may stay on workers that you want to remove. "
        + "To prevent that, run 'vectron-pd scheduling pause repair' first. Then lower the factor of each collection, "
        + "run 'vectron-pd worker drain ID' for each of those workers, and 'vectron-pd scheduling resume repair'";

    /// <summary>Builds the warning; null if no shard has more replicas than the new factor.</summary>
    public static async Task<string?> BuildAsync(
        Session session, SetPlacementRequest change, int factor, CancellationToken cancellationToken)
    {
        var request = new DescribeCopiesRequest { Collection = change.Collection };
        var listing = await CopyListing.ReadAsync(session.Admin, request, cancellationToken);
        var shrinkingShards = listing.Shards.Where(shard => CountSurplus(shard, factor) > 0).ToArray();
        if (shrinkingShards.Length == 0)
        {
            return null;
        }

        var surplus = shrinkingShards.Sum(shard => CountSurplus(shard, factor));
        var deletedCopies = surplus == 1 ? "1 copy" : $"{surplus} copies";
        var picture = await session.Client.GetPictureAsync(
            new WatchRequest { Collection = change.Collection }, call: null, cancellationToken);
        var workerIds = shrinkingShards.SelectMany(shard => shard.Copies)
            .Where(copy => !copy.SearchOnly)
            .Select(copy => copy.WorkerId);
        string?[] sentences =
        [
            $"Lowering the replication factor of '{change.Collection}' to {factor} deletes {deletedCopies} "
                + "of its shards",
            Rejoining.AllCan(picture, workerIds) ? null : NoWayBack,
            ChooseAdvice(shrinkingShards, change.AcceptLoss),
            WhichCopiesStay,
        ];
        return string.Join(". ", sentences.OfType<string>());
    }

    private static int CountSurplus(ShardCopies shard, int replicationFactor)
    {
        var replicaCount = shard.Copies.Count(copy => !copy.SearchOnly);
        return Math.Max(0, replicaCount - replicationFactor);
    }

    private static string? ChooseAdvice(ShardCopies[] shards, bool acceptsLoss)
    {
        // Even a copy that counts as complete may have lost vectors before its worker gained full snapshots.
        if (acceptsLoss && !shards.All(shard => shard.NeverWritten))
        {
            return $"With --accept-loss nothing is checked, so {DiscardAdvice.Consequence}";
        }

        return shards.All(shard => shard.KnownComplete)
            ? null
            : "They are deleted only after a scrub has found that the others lack nothing that they hold";
    }
}
