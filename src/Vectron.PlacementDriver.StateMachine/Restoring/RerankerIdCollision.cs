using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>Finds the rerankers that a restore or import must drop, because their ids are in use here.</summary>
/// <remarks>
/// From <see cref="Level7.EarlyRerankers"/> on, rerankers may register before a restore. Suppose that one did
/// and got id 1, and that the backup has a reranker 1 too. The heartbeats of the first would make the second look
/// healthy. So the restored state has no reranker 1: the heartbeats of both are rejected, and both register again.
/// </remarks>
internal static class RerankerIdCollision
{
    /// <summary>Whether this cluster has ever issued the id of a restored or imported reranker.</summary>
    public static bool Exists(PlacementDraft draft, ulong rerankerId) =>
        draft.FeatureLevel >= Level7.EarlyRerankers && rerankerId < draft.NextRerankerId;
}
