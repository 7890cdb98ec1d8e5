using System.Buffers.Binary;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>Decides how many shard ids a cluster skips after a restart of all its nodes.</summary>
/// <remarks>
/// The nodes may have been reset to older data, and the workers may hold shards that the state has forgotten. The
/// distance depends on the clock, because the lost state may have skipped from the same id.
/// </remarks>
internal static class RestartSkipRule
{
    // A thousand skips of this length fit between the highest first id and the highest plausible one.
    private const ulong MaxDistance = 1 << 20;

    // Near the highest plausible id, a skip takes only a part of the ids that are left, so it never passes that id.
    private const ulong MinSkipsLeft = 64;

    // The shortest skip is this part of the longest. It covers a lost state that has not skipped ids itself.
    private const ulong LongestToShortest = 8;

    /// <summary>Skips ids if the log entry asks for that. Call this just before a shard id is given out.</summary>
    public static void SkipIfDue(PlacementDraft draft)
    {
        if (draft.ShardIdAtRestart != draft.NextShardId)
        {
            return;
        }

        var idsLeft = UnknownValues.MaxPlausibleId - Math.Min(draft.NextShardId, UnknownValues.MaxPlausibleId);
        var longest = Math.Min(MaxDistance, idsLeft / MinSkipsLeft);
        var shortest = longest / LongestToShortest;
        if (shortest == 0)
        {
            return;
        }

        var offset = BinaryPrimitives.ReadUInt64BigEndian(FirstShardIdRule.GetSeed(draft)) % (longest - shortest);
        draft.SkipShardIds(draft.NextShardId + shortest + offset);
        draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.RestartIdsSkipped.With(draft.NextShardId));
    }
}
