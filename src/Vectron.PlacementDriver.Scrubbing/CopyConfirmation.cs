using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Makes the decisions of <c>worker confirm</c>: which copies are scrubbed, and whether the results allow the
/// confirmation. It makes no call, so the simulator's scenarios use it too.
/// </summary>
/// <param name="workerId">The worker to confirm.</param>
/// <param name="listing">The worker's shards.</param>
public sealed class CopyConfirmation(ulong workerId, CopyListing listing)
{
    /// <summary>The option with which an operator accepts empty shards.</summary>
    public const string AllowEmptyOptionName = "--allow-empty";

    /// <summary>Returns the shards with the copies that must be scrubbed.</summary>
    public ImmutableArray<ShardCopies> GetShardsToScrub() => [.. listing.Shards.Select(WithoutOtherSearchOnlyCopies)];

    /// <summary>Says why the scrub does not allow the confirmation; null if it does.</summary>
    public string? FindObstacle(ScrubOutcome report, bool allowsEmpty)
    {
        if (report.StopReason is { } stopReason)
        {
            return stopReason;
        }

        // Any problem of this worker's copies prevents the confirmation. Another worker's copy prevents it only if that
        // copy could not be read, because the comparison is then incomplete.
        var dispensableSources = FindDispensableSources().ToHashSet();
        var problem = report.GetProblems().FirstOrDefault(copy => copy.WorkerId == workerId || IsNeededButUnread(copy));
        if (problem is not null)
        {
            return problem.Describe();
        }

        if (allowsEmpty || report.EmptyShardIds.IsEmpty)
        {
            return null;
        }

        return $"the sample is empty in {report.DescribeEmptyShards()}, which may have been written to. "
            + $"If no vectors are expected there, add {AllowEmptyOptionName}";

        bool IsNeededButUnread(CopyResult copy) =>
            copy.Failure is not null && !dispensableSources.Contains((copy.ShardId, copy.WorkerId));
    }

    /// <summary>Creates the request that confirms the copies as they were listed before the scrub.</summary>
    public ConfirmCopiesRequest CreateRequest() => new()
    {
        WorkerId = workerId.ToString(CultureInfo.InvariantCulture),
        Revision = listing.Revision,
        Shards = { listing.Shards.Select(shard => new CheckedShard { ShardId = shard.ShardId, Epoch = shard.Epoch }) },
    };

    // A scrub never compares against the copies on search-only workers. So another search-only worker that is
    // unreachable must not block the confirmation.
    private ShardCopies WithoutOtherSearchOnlyCopies(ShardCopies shard)
    {
        var filteredShard = shard.Clone();
        filteredShard.Copies.Clear();
        filteredShard.Copies.AddRange(shard.Copies.Where(copy => copy.WorkerId == workerId || !copy.SearchOnly));
        return filteredShard;
    }

    private IEnumerable<(ulong ShardId, ulong WorkerId)> FindDispensableSources() =>
        from shard in listing.Shards
        from copy in shard.Copies
        where copy.DispensableSource
        select (shard.ShardId, copy.WorkerId);
}
