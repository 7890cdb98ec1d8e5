using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Maintains <see cref="ScrubRecord.Differences"/>. A scrub knows the differences that were stored when it began, and
/// reads their vectors again from the workers that it checks. A difference stays until a scrub has done that.
/// </summary>
internal static class UnresolvedDifferences
{
    /// <summary>
    /// Returns the record with the differences that a scrub has found, plus the stored ones that it has not read again.
    /// Only differences between replicas that have their disks are kept.
    /// </summary>
    public static ScrubRecord Update(
        PlacementDraft draft, Shard shard, ScrubRecord stored, ScrubResult result, ImmutableArray<ulong> checkedIds)
    {
        bool HasDisk(ulong id) => shard.Replicas.Contains(id) && !draft.GetReplica(shard, id).IsDiskLost;

        var differences = result.Differences
            .Concat(GetUnread(stored, result, checkedIds))
            .Where(difference => HasDisk(difference.WorkerId) && HasDisk(difference.HolderId))
            .DistinctBy(difference => (difference.WorkerId, difference.HolderId))
            .ToImmutableArray();
        if (differences.IsEmpty)
        {
            return stored with { Differences = null, DifferencesRevision = null };
        }

        var areAllFromEarlierScrubs = result.Differences.IsEmpty;
        if (areAllFromEarlierScrubs)
        {
            return stored with { Differences = differences };
        }

        // A scrub that has already begun does not know the new differences.
        var knownFromRevision = draft.CurrentRevision + 1;
        return stored with { Differences = differences, DifferencesRevision = knownFromRevision };
    }

    private static ImmutableArray<CopyDifference> GetUnread(
        ScrubRecord stored, ScrubResult result, ImmutableArray<ulong> checkedIds)
    {
        var differences = stored.Differences ?? [];
        var wereKnownToScrub =
            stored.DifferencesRevision is { } knownFromRevision && result.Revision >= knownFromRevision;
        if (!wereKnownToScrub)
        {
            return differences;
        }

        return differences.RemoveAll(pair => checkedIds.Contains(pair.WorkerId) && checkedIds.Contains(pair.HolderId));
    }
}
