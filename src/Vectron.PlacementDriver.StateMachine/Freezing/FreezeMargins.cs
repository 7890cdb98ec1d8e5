using System.Buffers.Binary;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>Decides how far the id counters and the assignments epoch jump when a freeze ends.</summary>
/// <remarks>
/// One backup may be restored twice. With constant margins, the second cluster would repeat the numbers of the first,
/// which the workers remember but do not report.
/// </remarks>
internal static class FreezeMargins
{
    // A wider range would make a collision less likely, but use up the 32-bit ids sooner.
    private const uint IdOffsetRange = 1 << 22;

    private const ulong Level7AssignmentsEpochMargin = 1UL << 40;

    /// <summary>The lowest ids that lie above all that this state has issued, or has seen of a lost state.</summary>
    public static (ulong WorkerId, ulong ShardId) GetIdsAboveAllSeen(PlacementDraft draft)
    {
        var seenWorkerId = Math.Max(draft.Freeze?.SeenWorkerId ?? 0, draft.LostStateSigns?.SeenWorkerId ?? 0);
        var seenShardId = Math.Max(draft.Freeze?.SeenShardId ?? 0, draft.LostStateSigns?.SeenShardId ?? 0);
        return (Math.Max(draft.NextWorkerId, seenWorkerId + 1), Math.Max(draft.NextShardId, seenShardId + 1));
    }

    /// <summary>The amount to add to the next worker id and to the next shard id.</summary>
    public static ulong GetIdMargin(PlacementDraft draft)
    {
        if (draft.FeatureLevel < Level8.RepeatedRestores)
        {
            return EpochBump.Increment;
        }

        // Each restore goes into a cluster with a new random id, so the offsets differ even if the clocks agree.
        var offset = BinaryPrimitives.ReadUInt32BigEndian(FirstShardIdRule.GetSeed(draft)) % IdOffsetRange;
        return EpochBump.Increment + offset;
    }

    /// <summary>Returns the assignments epoch that follows the given one.</summary>
    public static ulong GetRaisedAssignmentsEpoch(PlacementDraft draft, ulong epoch)
    {
        if (draft.FeatureLevel < Level8.RepeatedRestores)
        {
            return epoch + Level7AssignmentsEpochMargin;
        }

        // No added margin is enough, because the lost state may have added it several times. The clock is enough,
        // because it advances much faster than the epoch.
        var clockMicroseconds = (ulong)draft.ClockUnixMs * TimeSpan.MicrosecondsPerMillisecond;
        return Math.Max(epoch + EpochBump.Increment, clockMicroseconds);
    }
}
