using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Recommends a scrub before a copy is deleted, if the remaining copies may lack vectors.</summary>
internal static class DiscardAdvice
{
    /// <summary>The risk of deleting a copy without a scrub.</summary>
    public const string Consequence = "the copy that is given up may be the only one with all vectors";

    /// <summary>Says which collections to scrub; null if all the shards are known to be complete.</summary>
    public static string? FindWarningForIncompleteCopies(IEnumerable<ShardCopies> shards)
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
