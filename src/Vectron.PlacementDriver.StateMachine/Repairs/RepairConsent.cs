using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>Decides which damaged copy the driver may give up unasked, and what an operator's request covers.</summary>
internal static class RepairConsent
{
    /// <summary>A shard that is damaged again so soon after a repair has a fault that no repair cures.</summary>
    internal const long RelapseMs = 86_400_000;

    // With fewer copies, none can be outvoted. The vote then blames an empty one, which may be right.
    private const int MinCopiesForVote = 3;

    // Each scrub draws another sample, so a loss may seem twice as large and this much more, and still be the same.
    private const int SamplingNoisePerMille = 20;

    /// <summary>The worker whose copy a repair of the shard replaces, or would replace; 0 for none.</summary>
    public static ulong FindDamagedId(Shard shard) =>
        shard.Repair is { } repair && (IsRequested(shard) || RepairMoves.IsUnderWay(shard))
            ? repair.WorkerId
            : shard.FindMarkedReplica();

    /// <summary>Whether an operator has asked for the shard's repair since the last restore.</summary>
    public static bool IsRequested(Shard shard) =>
        HasOperatorSpoken(shard) && shard.Repair!.OnlyAcceptsLoss is null;

    /// <summary>Whether an operator's request gives up what only a worker's copy holds.</summary>
    internal static bool AcceptsLoss(Shard shard, ulong workerId) =>
        HasOperatorSpoken(shard) && shard.Repair is { AcceptsLoss: true } repair && repair.WorkerId == workerId;

    /// <summary>Explains why only an operator, or only a new request, can give a copy up; null if it may go.</summary>
    internal static CodedMessage? FindObstacle(Replica damaged)
    {
        var shard = damaged.Shard;
        if (damaged.State.FeatureLevel < Level13.CopyRepairs)
        {
            return MessageCode.RepairNeedsLevel.With(Level13.CopyRepairs);
        }

        var isRequested = IsRequested(shard) && shard.Repair!.WorkerId == damaged.WorkerId;
        if (CopyDamage.IsDisputed(damaged) && !AcceptsLoss(shard, damaged.WorkerId))
        {
            return Explain(MessageCode.RepairMayLoseWrites, damaged);
        }

        return isRequested ? null : FindObstacleIfUnasked(damaged);
    }

    /// <summary>Returns the repair without its accepted loss, if a scrub has found a clearly larger one.</summary>
    internal static CopyRepair AfterScrub(CopyRepair repair, ScrubResult result) => WithLossOf(
        repair, result.Findings.Where(each => each.WorkerId == repair.WorkerId).Max(each => each.AtRiskPerMille));

    /// <summary>Does the same if the counts have shown a clearly larger loss.</summary>
    internal static CopyRepair? AfterCounts(CopyRepair? repair, CountDifference? counts) =>
        counts is { Outliers: not null, HolderVectors: > 0 } && counts.HolderId == repair?.WorkerId
            ? WithLossOf(repair, (long)(((Int128)counts.HolderVectors - counts.Vectors) * 1_000 / counts.HolderVectors))
            : repair;

    /// <summary>Whether an operator has asked for a repair, or accepted a loss, since the last restore.</summary>
    internal static bool HasOperatorSpoken(Shard shard) =>
        shard.Repair is { RequestEpoch: { } epoch } && !shard.WasRestoredSince(epoch);

    private static CopyRepair WithLossOf(CopyRepair repair, long? atRiskPerMille) =>
        atRiskPerMille > (2 * (repair.AcceptedPerMille ?? 0)) + SamplingNoisePerMille
            ? repair with { AcceptsLoss = null, AcceptedPerMille = null }
            : repair;

    private static CodedMessage? FindObstacleIfUnasked(Replica damaged)
    {
        var shard = damaged.Shard;

        // A poor index returns a poor sample, which would not show what only this copy holds.
        var isClearCase = damaged is { Reason: CopyReason.Lacking, HasPoorIndex: false }
            && shard.ReplicationFactor >= MinCopiesForVote
            && shard.Replicas.Length >= MinCopiesForVote;
        if (!isClearCase)
        {
            return Explain(MessageCode.RepairNeedsRequest, damaged);
        }

        // A mark without an origin may hide an earlier verdict, and a restore has forgotten the later ones.
        if (shard.FindReasonRecord(damaged.WorkerId)?.Origin is not { } origin || shard.WasRestoredSince(origin.Epoch))
        {
            return Explain(MessageCode.RepairOfOldMark, damaged);
        }

        var isRelapse = origin.UnixMs - shard.RepairedUnixMs < RelapseMs;
        return isRelapse ? Explain(MessageCode.RepairOfRelapse, damaged) : null;
    }

    private static CodedMessage Explain(MessageCode code, in Replica damaged) =>
        code.With(damaged.WorkerId, damaged.Shard.Id, damaged.Shard.Collection);
}
