using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Recommends a scrub before a copy is deleted, if the remaining copies may lack vectors.</summary>
internal static class DiscardAdvice
{
    /// <summary>The risk of deleting a copy without a scrub.</summary>
    public const string Consequence = "the copy that is given up may be the only one with all vectors";

    /// <summary>The advice if the driver is too old to list copies.</summary>
    public const string ForOldDriver =
        $"This version of the driver cannot tell whether replicas are complete, so {Consequence}. "
        + "Upgrade it and run 'vectron-pd scrub' first";

    /// <summary>Lists shards with their copies; null if the driver is too old for that.</summary>
    public static async Task<ImmutableArray<ShardCopies>?> ListCopiesIfSupportedAsync(
        Session session, DescribeCopiesRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return (await CopyListing.ReadAsync(session.Admin, request, cancellationToken)).Shards;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }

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
