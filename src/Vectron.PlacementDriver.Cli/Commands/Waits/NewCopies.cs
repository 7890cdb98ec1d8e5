using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Finds the replicas that have joined a shard, but are not known to hold its vectors.</summary>
/// <param name="session">The session.</param>
/// <param name="scope">The shards to look at.</param>
/// <param name="time">The clock.</param>
internal sealed class NewCopies(Session session, DescribeCopiesRequest scope, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private Dictionary<ulong, ShardCopies> unprovenByShardId = [];
    private long? lastReadTimestamp;

    /// <summary>Whether the last reading showed an unproven new copy in a shard.</summary>
    public bool HasUnproven(ShardView shard) => unprovenByShardId.ContainsKey(shard.ShardId);

    /// <summary>Reads the copies again, unless it has only just done so.</summary>
    /// <returns>Whether it has read them. Only then may a wait conclude that no copy is unproven.</returns>
    public async Task<bool> ReadIfDueAsync(CancellationToken cancellationToken)
    {
        if (lastReadTimestamp is { } last && time.GetElapsedTime(last) < Interval)
        {
            return false;
        }

        try
        {
            var listing = await CopyListing.ReadAsync(session.Admin, scope.Clone(), cancellationToken);
            unprovenByShardId = listing.Shards
                .Where(shard => shard.Copies.Any(IsUnprovenNewcomer))
                .ToDictionary(shard => shard.ShardId);
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.NotFound)
        {
            // The collection was deleted, as the watch is about to show.
            return false;
        }

        lastReadTimestamp = time.GetTimestamp();
        return true;
    }

    /// <summary>Returns <see cref="FindObstacle"/> for each of the shards that has an unproven new copy.</summary>
    public string?[] FindObstacles(IEnumerable<ShardView> shards) =>
        [.. shards.Where(HasUnproven).Select(shard => FindObstacle(unprovenByShardId[shard.ShardId]))];

    /// <summary>Says why only an operator can complete a shard's new copies; null if the driver still may.</summary>
    internal static string? FindObstacle(ShardCopies shard)
    {
        var replicas = shard.Copies.Where(copy => !copy.SearchOnly).ToArray();
        var newcomers = Array.FindAll(replicas, IsUnprovenNewcomer);
        if (newcomers.Length == 0 || replicas.Any(copy => !copy.TakesPart))
        {
            return null;
        }

        // With full snapshots, a copy fills by itself, and is proven by comparison with a proven one.
        var mayBeProven = replicas.All(copy => copy.FullSnapshots)
            && replicas.Any(copy => copy.Proven)
            && newcomers.Any(copy => !copy.Marked);
        return mayBeProven
            ? null
            : $"Shard {shard.ShardId}: The new copy on worker {newcomers[0].WorkerId} may be empty. "
                + "Run 'vectron-pd doctor' to see how to check and refill it.";
    }

    private static bool IsUnprovenNewcomer(CopyDescription copy) =>
        copy is { Newcomer: true, Proven: false, SearchOnly: false };
}
