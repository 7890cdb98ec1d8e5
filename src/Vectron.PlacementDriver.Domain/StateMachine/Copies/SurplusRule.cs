using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// A copy can lose vectors without any heartbeat showing it. So a shard gives up a surplus replica only after a fresh
/// scrub of all copies, in which those that remain lacked nothing that a leaving one holds.
/// </summary>
internal static class SurplusRule
{
    // Enough for one removal, which needs a plan, a heartbeat from each member, and another from the leader.
    private const long ScrubLifetimeMs = 20_000;

    /// <summary>Whether a shard has surplus replicas that only a scrub can release.</summary>
    public static bool NeedsScrub(IPlacementState state, Shard shard) =>
        HasSurplus(shard)
        && state.FeatureLevel >= FeatureLevels.CopyReasons
        && shard.Surplus is not { AcceptsLoss: true }
        && CopyProof.IsRequired(state)
        && !CopyProof.HaveAllFullSnapshots(state, shard)
        && !CopyProof.WasNeverWrittenTo(state, shard);

    /// <summary>Whether a scrub has compared all replicas that have their disks, and began after the last request, restart or lag.</summary>
    public static bool WasCompared(IPlacementState state, Shard shard) =>
        shard.Scrub?.Covers(shard.Surplus?.Revision ?? 0, shard.Replicas.Where(id => !state.GetReplica(shard, id).IsDiskLost)) == true;

    /// <summary>
    /// Whether such a scrub still counts. It does as long as a member could catch up on all later writes from the log. A busy
    /// shard passes that point at once, so there the scrub counts for just long enough to remove one replica.
    /// </summary>
    public static bool HasFreshScrub(IPlacementState state, Shard shard)
    {
        if (!WasCompared(state, shard))
        {
            return false;
        }

        var scrub = shard.Scrub!;
        if (CopyProof.GetHighestAppliedIndex(state, shard) <= scrub.AppliedIndex + CopyEvidence.MaxMissedEntries)
        {
            return true;
        }

        return state.ClockUnixMs - scrub.ComparedUnixMs <= ScrubLifetimeMs + RouteGrace.GetDurationMs(state);
    }

    /// <summary>Explains why a replica must wait for a scrub, or stays because of one; null if neither.</summary>
    public static CodedMessage? FindObstacle(in Replica leaving)
    {
        var (state, shard, leavingId) = (leaving.State, leaving.Shard, leaving.WorkerId);
        if (!NeedsScrub(state, shard))
        {
            return null;
        }

        // A finding is the better explanation, even if its scrub has expired.
        if (WasCompared(state, shard) && FindLoss(state, shard, leavingId) is { } loss)
        {
            return loss;
        }

        return HasFreshScrub(state, shard) ? null : MessageCode.RemovalAwaitsScrub.With(shard.Id, shard.Collection);
    }

    /// <summary>Whether an operator's <c>--accept-loss</c> releases a replica. Even then, copies with evidence go first.</summary>
    public static bool IsLossAccepted(in Replica replica)
    {
        if (replica.Shard.Surplus is not { AcceptsLoss: true } || !HasSurplus(replica.Shard))
        {
            return false;
        }

        return replica.HasEvidence || !replica.State.GetReplicas(replica.Shard).Any(other => other.HasEvidence);
    }

    /// <summary>Counts the replicas that hold something that this one lacks, as far as scrubs have found.</summary>
    public static int CountBetterCopies(Replica replica) => replica.Shard.Replicas.Count(id => replica.Shard.Scrub?.Lacks(replica.WorkerId, id) == true);

    /// <summary>Returns the shard with its earlier scrubs no longer counting for removals.</summary>
    public static Shard RequireNewScrub(PlacementDraft draft, Shard shard, bool? acceptsLoss = null)
    {
        if (draft.FeatureLevel >= FeatureLevels.CopyReasons && shard.Replicas.Length > shard.ReplicationFactor)
        {
            var acceptedLossBefore = shard.Surplus is { AcceptsLoss: true };
            return shard with { Surplus = new(draft.CurrentRevision + 1, acceptsLoss ?? acceptedLossBefore) };
        }

        return shard.Surplus is null ? shard : shard with { Surplus = null };
    }

    private static CodedMessage? FindLoss(IPlacementState state, Shard shard, ulong leavingId)
    {
        // Replicas leave one at a time. Judge by those that remain in the end, so that the shard does not stop halfway.
        ulong[] remainingIds =
        [
            .. state.GetReplicas(shard)
                .Where(other => other.WorkerId != leavingId && !other.IsDiskLost)
                .OrderBy(other => (other is not { IsProven: true, IsLive: true }, CountBetterCopies(other)))
                .Take(shard.ReplicationFactor)
                .Select(other => other.WorkerId),
        ];
        foreach (var holderId in shard.Replicas.Except(remainingIds))
        {
            foreach (var id in remainingIds)
            {
                if (shard.Scrub!.Lacks(id, holderId))
                {
                    return MessageCode.RemovalWouldLoseVectors.With(shard.Id, id, holderId);
                }
            }
        }

        return null;
    }

    // The replica that a move has added is no surplus: either it or the move's source is about to leave.
    private static bool HasSurplus(Shard shard)
    {
        var count = shard.Replicas.Length;
        if (shard.Move is { } move)
        {
            var addedId = move.IsRollBack ? move.SourceId : move.TargetId;
            count -= shard.Replicas.Contains(addedId) ? 1 : 0;
        }

        return count > shard.ReplicationFactor;
    }
}
