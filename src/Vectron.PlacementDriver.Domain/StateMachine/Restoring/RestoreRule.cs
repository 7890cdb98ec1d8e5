using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>The preconditions and size limits of a restore.</summary>
/// <remarks>
/// A restore would overwrite the cluster's own workers and shards, so the cluster must never have had any. The id
/// counters show this: they start at 1, and stay raised after a removal.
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

    /// <summary>Explains why a backup cannot be restored into a cluster now; null if it can.</summary>
    public static CodedMessage? FindObstacle(PlacementSnapshot state) =>
        FindObstacle(state.Identity, state.FeatureLevel, NextIds.Of(state));

    /// <summary>Whether a cluster has never had a worker or shard. Rerankers do not count.</summary>
    public static bool IsUnused(PlacementSnapshot state) => state is { NextWorkerId: 1, NextShardId: 1 };

    /// <summary>Whether only rerankers prevent a restore or an import, because the feature level is too low.</summary>
    public static bool IsBlockedByRerankers(PlacementSnapshot state) =>
        IsUnused(state)
        && state.Freeze?.Import is null
        && HasBlockingRerankers(state.FeatureLevel, state.NextRerankerId);

    /// <summary>
    /// Like <see cref="FindObstacle(PlacementSnapshot)"/>, but an import in progress is an obstacle too.
    /// </summary>
    internal static CodedMessage? FindObstacle(PlacementDraft draft) => draft.Freeze?.Import is not null
        ? draft.Freeze.Reason
        : FindObstacle(draft.Identity, draft.FeatureLevel, NextIds.Of(draft));

    /// <summary>
    /// Whether a cluster can accept a restore or an import: it is unused, and no past or present reranker blocks it.
    /// Rerankers block only below <see cref="FeatureLevels.EarlyRerankers"/>.
    /// </summary>
    internal static bool IsNewCluster(PlacementDraft draft) => IsNewCluster(draft.FeatureLevel, NextIds.Of(draft));

    /// <summary>Whether a restore or import must drop a reranker, because this cluster has given out its id.</summary>
    /// <remarks>
    /// For example, the backup has a reranker 1, and another reranker has registered here and also got id 1. Its
    /// heartbeats would make the backup's reranker look healthy. So the restored state has no reranker 1: the
    /// heartbeats of both are rejected, and both register again.
    /// </remarks>
    internal static bool IsRerankerIdTaken(PlacementDraft draft, ulong id) =>
        draft.FeatureLevel >= FeatureLevels.EarlyRerankers && id < draft.NextRerankerId;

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

    private static CodedMessage? FindObstacle(ClusterIdentity? identity, int featureLevel, NextIds nextIds)
    {
        if (identity is null)
        {
            // The cluster is not initialized yet.
            return MessageCode.ClusterNotBorn.With();
        }

        return IsNewCluster(featureLevel, nextIds)
            ? null
            : MessageCode.ClusterNotNew.With(identity.Number, nextIds.Worker, nextIds.Shard, nextIds.Reranker);
    }

    private static bool IsNewCluster(int featureLevel, NextIds nextIds)
    {
        var isUnused = nextIds is { Worker: 1, Shard: 1 };
        return isUnused && !HasBlockingRerankers(featureLevel, nextIds.Reranker);
    }

    private static bool HasBlockingRerankers(int featureLevel, ulong nextRerankerId)
    {
        var hasHadReranker = nextRerankerId != 1;
        return featureLevel < FeatureLevels.EarlyRerankers && hasHadReranker;
    }

    private readonly record struct NextIds(ulong Worker, ulong Shard, ulong Reranker)
    {
        public static NextIds Of(PlacementSnapshot state) =>
            new(state.NextWorkerId, state.NextShardId, state.NextRerankerId);

        public static NextIds Of(PlacementDraft draft) =>
            new(draft.NextWorkerId, draft.NextShardId, draft.NextRerankerId);
    }
}
