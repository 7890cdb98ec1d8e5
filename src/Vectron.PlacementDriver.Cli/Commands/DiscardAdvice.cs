using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Recommends a scrub before a copy is deleted, if the remaining copies may lack vectors.</summary>
internal static class DiscardAdvice
{
    /// <summary>The risk of deleting a copy without a scrub.</summary>
    public const string Consequence = "the copy that is given up may be the only one with all vectors";

    private const int MinSoundCopies = 2;

    /// <summary>Describes the risk of giving up a worker's replicas of some shards; null if there is none.</summary>
    public static string? FindWarning(ShardCopies[] shards, ulong sourceId)
    {
        var byMark = shards
            .Where(shard => shard.Copies.Any(copy => copy.WorkerId == sourceId && !copy.SearchOnly))
            .ToLookup(shard => IsMarkedBesideSoundCopies(shard, sourceId));
        var disputed = byMark[true]
            .FirstOrDefault(shard => shard.Copies.Any(copy => copy.WorkerId == sourceId && copy.Disputed));
        var disputeWarning = disputed is null
            ? null
            : $"The marked copy of shard {disputed.ShardId} may hold writes that the other copies lack. "
                + $"Run 'vectron-pd repair --shard {disputed.ShardId} --dry-run' to see them";
        return FindWarningForIncompleteCopies(byMark[false]) ?? disputeWarning;
    }

    private static bool IsMarkedBesideSoundCopies(ShardCopies shard, ulong workerId) =>
        shard.Copies.Any(copy => copy.WorkerId == workerId && copy.Marked)
        && shard.Copies.Count(copy => copy is { Proven: true, FullSnapshots: true }) >= MinSoundCopies;

    private static string? FindWarningForIncompleteCopies(IEnumerable<ShardCopies> shards)
    {
        var collections = shards
            .Where(shard => !shard.KnownComplete)
            .Select(shard => shard.Collection)
            .Distinct(StringComparer.Ordinal)
            .ToArray();
        return collections.Length switch
        {
            0 => null,
            1 => $"The driver cannot know that the replicas of '{collections[0]}' are complete, so {Consequence}. "
                + "Run 'vectron-pd scrub' for that collection first",
            _ => $"The driver cannot know that the replicas of {collections.Length} collections, "
                + $"such as '{collections[0]}', are complete, so {Consequence}. Run 'vectron-pd scrub' for them first",
        };
    }
}
