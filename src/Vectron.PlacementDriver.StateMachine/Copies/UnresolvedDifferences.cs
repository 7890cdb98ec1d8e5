using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Maintains <see cref="ScrubRecord.Differences"/>. A difference stays until a scrub has <em>rechecked</em> it, which
/// means that the scrub has read its vector again from both workers.
/// </summary>
/// <remarks>
/// A scrub rechecks only the differences that it knew when it began. If the newest one is stored at revision 8, then
/// <see cref="ScrubRecord.DifferencesRevision"/> is 8, and a scrub that began at revision 7 resolves none of them.
/// </remarks>
internal static class UnresolvedDifferences
{
    /// <summary>
    /// Returns the record with the differences that a scrub has found, plus the stored ones that it has not rechecked.
    /// Only differences between replicas that have their disks are kept.
    /// </summary>
    public static ScrubRecord Update(
        PlacementDraft draft,
        Shard shard,
        ScrubRecord stored,
        ScrubResult result,
        ImmutableArray<ulong> checkedWorkerIds)
    {
        bool HasDisk(ulong id) => shard.Replicas.Contains(id) && !draft.GetReplica(shard, id).IsDiskLost;

        var notRechecked = GetNotRechecked(stored, scrubStartRevision: result.Revision, checkedWorkerIds);
        var differences = result.Differences
            .Select(difference => WithRevisionOfShare(draft, difference, result))
            .Concat(notRechecked)
            .Where(difference => HasDisk(difference.WorkerId) && HasDisk(difference.HolderId))
            .DistinctBy(difference => (difference.WorkerId, difference.HolderId))
            .ToImmutableArray();
        if (differences.IsEmpty)
        {
            return stored with { Differences = null, DifferencesRevision = null };
        }

        var hasFoundDifferences = !result.Differences.IsEmpty;
        var knownFromRevision = hasFoundDifferences ? draft.NextRevision : stored.DifferencesRevision;
        return stored with { Differences = differences, DifferencesRevision = knownFromRevision };
    }

    // The holder may have missed writes for any reason that arose after the scrub began. The scrub's own mark is newer
    // than that too, but rests on the same sample as the share.
    private static CopyDifference WithRevisionOfShare(
        PlacementDraft draft, CopyDifference difference, ScrubResult result)
    {
        if (difference.HeldPercent is null)
        {
            return difference with { Revision = null };
        }

        return difference with { Revision = result.Marks(difference.HolderId) ? draft.NextRevision : result.Revision };
    }

    private static ImmutableArray<CopyDifference> GetNotRechecked(
        ScrubRecord stored, long scrubStartRevision, ImmutableArray<ulong> checkedWorkerIds)
    {
        bool WereBothChecked(CopyDifference difference) =>
            checkedWorkerIds.Contains(difference.WorkerId) && checkedWorkerIds.Contains(difference.HolderId);

        var differences = stored.Differences ?? [];
        var wereKnownToScrub =
            stored.DifferencesRevision is { } knownFromRevision && scrubStartRevision >= knownFromRevision;
        return wereKnownToScrub ? differences.RemoveAll(WereBothChecked) : differences;
    }
}
