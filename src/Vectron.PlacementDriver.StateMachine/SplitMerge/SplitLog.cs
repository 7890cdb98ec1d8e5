using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Knows which shards have a seal or copied vectors in their log. A worker without the capability <c>split</c> skips
/// such commands, and still reports the right index. So no heartbeat would show that its copy is wrong.
/// </summary>
internal static class SplitLog
{
    /// <summary>Whether a shard is or was a successor, or may have been sealed.</summary>
    /// <remarks>Every failed attempt counts, because a restored state may have missed its seal.</remarks>
    public static bool IsIn(Shard shard) =>
        shard.ReshapeId != 0 || shard.ReshapeFailedUnixMs != 0 || IsSuccessor(shard);

    /// <summary>Whether a split or merge has created a shard.</summary>
    public static bool IsSuccessor(Shard shard) => shard.PlacementReason.Code switch
    {
        MessageCode.PlanSplitByVectors or MessageCode.PlanSplitByBytes or MessageCode.PlanSplitByQueries => true,
        MessageCode.PlanRequestedSplit or MessageCode.PlanMerge => true,
        null => Level1Messages.SaysReshaped(shard.PlacementReason.Text),
        _ => false,
    };

    /// <summary>Whether a worker would skip commands in a shard's log.</summary>
    public static bool IsSkippedBy(Worker worker, Shard shard) =>
        IsIn(shard) && !worker.Capabilities.Contains(WorkerCapability.Split);

    /// <summary>Finds a shard that needs a worker to keep the capability; null for none.</summary>
    public static Shard? FindDependentShard(IPlacementState state, Worker worker) =>
        state.FeatureLevel >= Level14.SplitLogs && worker.Capabilities.Contains(WorkerCapability.Split)
            ? worker.ShardIds.Select(state.FindShard)
                .FirstOrDefault(shard => shard is { Retiring: false } && IsIn(shard))
            : null;
}
