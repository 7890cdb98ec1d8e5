using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>The preconditions and size limits of a restore.</summary>
/// <remarks>
/// Only a <em>new</em> cluster accepts a restore or an import. A cluster is new if both conditions hold:
/// <list type="bullet">
/// <item>It is <em>unused</em>: it has never had a worker or shard, which a restore would overwrite.</item>
/// <item>No reranker <em>blocks</em> it. Below <see cref="Level7.EarlyRerankers"/>, any reranker that has ever
/// registered does.</item>
/// </list>
/// </remarks>
public static class RestoreRule
{
    /// <summary>
    /// The maximum size of one part of a backup. Even in base64, a part stays far below the size limit for messages
    /// between nodes.
    /// </summary>
    public const int MaxPartBytes = 256 * 1024;

    /// <summary>
    /// The maximum size of a compressed backup. A cluster with 1,000,000 shards (the default maximum) needs about a
    /// third of this size.
    /// </summary>
    public const long MaxBytes = 256L * 1024 * 1024;

    /// <summary>The maximum size of a decompressed backup.</summary>
    public const long MaxDecompressedBytes = 8L * 1024 * 1024 * 1024;

    /// <summary>The maximum number of parts.</summary>
    public const int MaxParts = 16_384;

    /// <summary>A restore is abandoned if its next part does not arrive within this time.</summary>
    public static readonly TimeSpan PartTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Explains why the dry run of a restore fails; null if it passes. The cluster must be initialized and new. Unlike
    /// a real restore, a dry run ignores an import in progress.
    /// </summary>
    public static CodedMessage? FindObstacle(PlacementSnapshot state) =>
        ExplainUnlessInitializedAndNew(state.Identity, state.FeatureLevel, NextIds.Of(state));

    /// <summary>Explains why a real restore cannot begin or finish; null if it can.</summary>
    internal static CodedMessage? FindObstacleToRealRestore(PlacementDraft draft)
    {
        if (draft.Freeze?.Import is not null)
        {
            // The freeze's reason says that an import is in progress.
            return draft.Freeze.Reason;
        }

        return ExplainUnlessInitializedAndNew(draft.Identity, draft.FeatureLevel, NextIds.Of(draft));
    }

    /// <summary>Whether a cluster has never had a worker or shard.</summary>
    public static bool IsUnused(PlacementSnapshot state) => NextIds.Of(state).IsUnused;

    /// <summary>Whether a cluster is unused, and no reranker blocks it.</summary>
    internal static bool IsNewCluster(PlacementDraft draft) => NextIds.Of(draft).IsNew(draft.FeatureLevel);

    /// <summary>Returns a rejection unless the id belongs to the restore in progress.</summary>
    internal static CommandOutcome? RejectUnlessInProgress(IncomingBackup? incoming, ulong restoreId)
    {
        if (incoming?.Id == restoreId)
        {
            return null;
        }

        var message = incoming is null
            ? MessageCode.RestoreNotUnderWay.With(restoreId)
            : MessageCode.OtherRestoreUnderWay.With(restoreId, incoming.Id);
        return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, message);
    }

    private static CodedMessage? ExplainUnlessInitializedAndNew(
        ClusterIdentity? identity, int featureLevel, NextIds nextIds)
    {
        if (identity is null)
        {
            // The cluster is not initialized yet.
            return MessageCode.ClusterNotBorn.With();
        }

        return nextIds.IsNew(featureLevel)
            ? null
            : MessageCode.ClusterNotNew.With(identity.Number, nextIds.Worker, nextIds.Shard, nextIds.Reranker);
    }

    // A cluster's id counters. They stay raised after a removal, so they show what the cluster has ever had.
    private readonly record struct NextIds(ulong Worker, ulong Shard, ulong Reranker)
    {
        private const ulong FirstId = 1;

        public bool IsUnused => Worker == FirstId && Shard == FirstId;

        public bool HasBlockingRerankers(int featureLevel) =>
            featureLevel < Level7.EarlyRerankers && Reranker != FirstId;

        public bool IsNew(int featureLevel) => IsUnused && !HasBlockingRerankers(featureLevel);

        public static NextIds Of(PlacementSnapshot state) =>
            new(state.NextWorkerId, state.NextShardId, state.NextRerankerId);

        public static NextIds Of(PlacementDraft draft) =>
            new(draft.NextWorkerId, draft.NextShardId, draft.NextRerankerId);
    }
}
