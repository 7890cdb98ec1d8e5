using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>The preconditions and size limits of a restore.</summary>
/// <remarks>
/// Only a <em>new</em> cluster accepts a restore or an import. A cluster is new if both conditions hold:
/// <list type="bullet">
/// <item>It is <em>unused</em>: it has never had a worker or shard, which a restore would overwrite.</item>
/// <item>No reranker <em>blocks</em> it. Below <see cref="FeatureLevels.EarlyRerankers"/>, any reranker that has ever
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

    // The id counters start here, and stay raised after a removal.
    private const ulong FirstId = 1;

    /// <summary>Explains, for a dry run, that a cluster is not initialized or not new; otherwise null.</summary>
    public static CodedMessage? FindObstacle(PlacementSnapshot state) =>
        ExplainUnlessInitializedAndNew(state.Identity, state.FeatureLevel, NextIds.Of(state));

    /// <summary>Whether a cluster has never had a worker or shard.</summary>
    public static bool IsUnused(PlacementSnapshot state) => state is { NextWorkerId: FirstId, NextShardId: FirstId };

    /// <summary>Whether the cluster would be new but for its rerankers, and no import has begun.</summary>
    public static bool IsBlockedByRerankers(PlacementSnapshot state) =>
        IsUnused(state)
        && state.Freeze?.Import is null
        && HasBlockingRerankers(state.FeatureLevel, state.NextRerankerId);

    /// <summary>
    /// Explains why a real restore cannot begin or finish; null if it can. The obstacles are an import in progress,
    /// and those of <see cref="FindObstacle(PlacementSnapshot)"/>.
    /// </summary>
    internal static CodedMessage? FindObstacle(PlacementDraft draft) => draft.Freeze?.Import is not null
        ? draft.Freeze.Reason
        : ExplainUnlessInitializedAndNew(draft.Identity, draft.FeatureLevel, NextIds.Of(draft));

    /// <summary>Whether a cluster is unused, and no reranker blocks it.</summary>
    internal static bool IsNewCluster(PlacementDraft draft) => IsNewCluster(draft.FeatureLevel, NextIds.Of(draft));

    /// <summary>Whether a restore or import must drop a reranker, because this cluster has given out its id.</summary>
    /// <remarks>
    /// At the levels where rerankers do not block a restore, their ids can collide with those in the backup.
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

    private static CodedMessage? ExplainUnlessInitializedAndNew(
        ClusterIdentity? identity, int featureLevel, NextIds nextIds)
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
        var isUnused = nextIds is { Worker: FirstId, Shard: FirstId };
        return isUnused && !HasBlockingRerankers(featureLevel, nextIds.Reranker);
    }

    private static bool HasBlockingRerankers(int featureLevel, ulong nextRerankerId)
    {
        var hasHadReranker = nextRerankerId != FirstId;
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
