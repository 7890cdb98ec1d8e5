using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>Says which copies are damaged, and which of them may hold writes that the others have lost.</summary>
/// <remarks>
/// A mark can be wrong: if two copies lose the same inserts, the vote calls the only complete one stale. Later scrubs
/// sample other vectors, and can replace that verdict. So a copy stays <em>disputed</em> until its replica leaves.
/// </remarks>
public static class CopyDamage
{
    /// <summary>Whether a replica is outvoted or unverified, has a poor index, or differs from a sound one.</summary>
    public static bool IsDamaged(Replica replica) =>
        replica.Reason > CopyReason.Doubt
        || replica.HasOutlyingCount
        || replica.HasPoorIndex
        || IsDisputedAndAboutToLeave(replica.Shard, replica.WorkerId)
        || GetCurrentDifferences(replica).Any(difference => CountsAgainst(difference, replica));

    /// <summary>Whether a scrub or a count has seen the replica hold something that may be on no sound copy.</summary>
    public static bool IsDisputed(Replica replica) =>
        replica.Shard.DisputedCopies?.Contains(replica.WorkerId) == true
        || replica.Reason == CopyReason.Stale
        || replica.Shard.CountDifference?.FindOutlier(replica.WorkerId) is { HasMore: true }
        || GetCurrentDifferences(replica).Any(difference => DisputesHolder(difference, replica));

    /// <summary>Whether a copy is both damaged and disputed. It may then be the only complete one.</summary>
    internal static bool MayHoldLostWrites(in Replica replica)
    {
        // Plans ask this very often, and most shards have no finding at all.
        var hasNoFinding = replica.Shard
            is { CopyRecords: null, DisputedCopies: null, CountDifference: null, Scrub: null or { Differences: null } };
        return !hasNoFinding && IsDisputed(replica) && IsDamaged(replica);
    }

    /// <summary>Whether a shard has a marked replica, or a repair on record.</summary>
    internal static bool MayNeedRepair(Shard? shard) =>
        shard is { Retiring: false } && (shard.Repair is not null || shard.FindMarkedReplica() != 0);

    /// <summary>Returns the shard with what follows from a scrub, whose marks and differences it already has.</summary>
    internal static Shard AfterScrub(IPlacementState state, Shard shard, ScrubResult result)
    {
        var hasFindings = !result.Findings.IsEmpty || !result.Differences.IsEmpty;
        if (state.FeatureLevel < Level13.CopyRepairs || !hasFindings)
        {
            return shard;
        }

        var disputedIds = state.GetReplicas(shard)
            .Where(replica => IsDisputed(replica) || (replica.IsMarked && MayHoldMore(result, replica.WorkerId)))
            .Select(replica => replica.WorkerId);
        return shard with
        {
            DisputedCopies = CopyRecords.NullIfEmpty<ulong>([.. disputedIds.Order()]),
            Repair = shard.Repair is { } repair ? RepairConsent.AfterScrub(repair, result) : null,
        };
    }

    /// <summary>
    /// Returns the shard with marks that allow no unasked repair. The first scrub after a restore finds old damage,
    /// and the state has forgotten what earlier scrubs said about it.
    /// </summary>
    internal static Shard WithoutMarkOrigins(this Shard shard) => shard.CopyRecords is { } records
        ? shard with { CopyRecords = [.. records.Select(record => record with { Origin = null })] }
        : shard;

    /// <summary>Returns the shard without its repair if the copy is sound now, so that no consent lingers.</summary>
    internal static Shard WithoutUnneededRepair(this Shard shard, IPlacementState state)
    {
        if (shard.Repair is not { } repair || IsDamaged(state.GetReplica(shard, repair.WorkerId)))
        {
            return shard;
        }

        // While the copy may still be removed, a new finding must be able to stop that.
        var mayStillLeave = shard.IsMoving || HasSurplus(shard);
        return shard with { Repair = mayStillLeave ? new CopyRepair(repair.WorkerId) : null };
    }

    /// <summary>
    /// Returns a restored shard with a repair on record if one may have left it a surplus, which a trim must not end.
    /// </summary>
    internal static Shard WithForgottenRepair(this Shard shard, IPlacementState state)
    {
        var mayHaveBegun = shard.Repair is null && HasSurplus(shard) && state.FeatureLevel >= Level13.CopyRepairs;
        return mayHaveBegun && shard.FindMarkedReplica() is not 0 and var id
            ? shard with { Repair = new CopyRepair(id) }
            : shard;
    }

    /// <summary>Returns the shard without the repair of a worker's copy, and without the dispute about it.</summary>
    internal static Shard WithoutRepairRecords(this Shard shard, ulong workerId) => shard with
    {
        Repair = shard.Repair?.WorkerId == workerId ? null : shard.Repair,
        DisputedCopies = CopyRecords.NullIfEmpty((shard.DisputedCopies ?? []).Remove(workerId)),
        CountDifference = shard.CountDifference?.Without(workerId),
    };

    /// <summary>The differences between a shard's copies that scrubs or counts have shown.</summary>
    internal static ImmutableArray<CopyDifference> GetDifferences(Shard shard)
    {
        var scrubbed = shard.Scrub?.Differences ?? [];
        return shard.CountDifference is { } counted ? scrubbed.Add(new(counted.WorkerId, counted.HolderId)) : scrubbed;
    }

    // A difference from a copy that is gone says nothing about those that remain.
    private static IEnumerable<CopyDifference> GetCurrentDifferences(Replica replica)
    {
        var (state, shard) = (replica.State, replica.Shard);
        return state.FeatureLevel < Level14.KeptDisputes
            ? GetDifferences(shard)
            : GetDifferences(shard).Where(each => IsPresent(each.WorkerId) && IsPresent(each.HolderId));

        bool IsPresent(ulong id) => shard.Replicas.Contains(id) && !state.GetReplica(shard, id).IsDiskLost;
    }

    private static bool HasSurplus(Shard shard) => shard.Replicas.Length > shard.ReplicationFactor;

    // A confirmation says that a copy lacks nothing. It does not allow a repair to erase what only that copy holds.
    private static bool IsDisputedAndAboutToLeave(Shard shard, ulong workerId) =>
        shard.Repair?.WorkerId == workerId && HasSurplus(shard) && shard.DisputedCopies?.Contains(workerId) == true;

    // A copy that lacks vectors can be stale too. Only a scrubber that says otherwise rules that out.
    private static bool MayHoldMore(ScrubResult result, ulong workerId) =>
        result.Findings.Any(finding => finding.WorkerId == workerId && finding.OnlyLacks != true);

    private static bool CountsAgainst(CopyDifference difference, Replica replica)
    {
        if (difference.WorkerId != replica.WorkerId && difference.HolderId != replica.WorkerId)
        {
            return false;
        }

        var otherId = difference.WorkerId == replica.WorkerId ? difference.HolderId : difference.WorkerId;
        return !replica.State.GetReplica(replica.Shard, otherId).IsOutvoted;
    }

    // It is only to be expected that a sound copy holds what an outvoted one lacks.
    private static bool DisputesHolder(CopyDifference difference, Replica holder) =>
        difference.HolderId == holder.WorkerId
        && (holder.IsOutvoted || !holder.State.GetReplica(holder.Shard, difference.WorkerId).IsOutvoted);
}
