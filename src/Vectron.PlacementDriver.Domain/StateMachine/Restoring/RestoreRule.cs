using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>The preconditions and size limits of a restore.</summary>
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
    /// <remarks>
    /// A restore would overwrite the cluster's own workers and shards, so the cluster must never have had a worker or
    /// shard. The id counters reveal past workers and shards even after their removal.
    /// </remarks>
    public static CodedMessage? FindObstacle(PlacementSnapshot state) =>
        FindObstacle(state.Identity, state.NextWorkerId, state.NextShardId, state.NextRerankerId);

    /// <inheritdoc cref="FindObstacle(PlacementSnapshot)"/>
    internal static CodedMessage? FindObstacle(PlacementDraft draft) => draft.Freeze?.Import is not null
        ? draft.Freeze.Reason
        : FindObstacle(draft.Identity, draft.NextWorkerId, draft.NextShardId, draft.NextRerankerId);

    /// <summary>Whether a cluster has never assigned an id to a worker, shard or reranker.</summary>
    internal static bool IsNewCluster(PlacementDraft draft) => (draft.NextWorkerId, draft.NextShardId, draft.NextRerankerId) == (1, 1, 1);

    /// <summary>Returns a rejection unless the id belongs to the restore in progress.</summary>
    internal static CommandOutcome? RejectUnlessInProgress(IncomingBackup? incoming, ulong restoreId) => incoming?.Id == restoreId
        ? null
        : CommandOutcome.Rejected(
            RejectionReason.FailedPrecondition,
            incoming is null
                ? MessageCode.RestoreNotUnderWay.With(restoreId)
                : MessageCode.OtherRestoreUnderWay.With(restoreId, incoming.Id));

    private static CodedMessage? FindObstacle(ClusterIdentity? identity, ulong nextWorkerId, ulong nextShardId, ulong nextRerankerId)
    {
        if (identity is null)
        {
            // The cluster is not initialized yet.
            return MessageCode.ClusterNotBorn.With();
        }

        return nextWorkerId == 1 && nextShardId == 1 && nextRerankerId == 1
            ? null
            : MessageCode.ClusterNotNew.With(identity.Number, nextWorkerId, nextShardId, nextRerankerId);
    }
}
