using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Keeps a mistyped id, or a repeated script, from retiring a worker that evidently has its disk. A retirement cannot
/// be undone.
/// </summary>
internal static class DiskLossGuard
{
    /// <summary>Explains why a worker's disk must not be declared lost; null if it may be.</summary>
    public static CodedMessage? FindObjection(IPlacementState state, Worker worker)
    {
        if (state.FeatureLevel < Level13.WorkingDisks)
        {
            return Level12DiskLossGuard.FindObjection(state, worker);
        }

        // The reports of any other worker are those of a process that has probably ended.
        if (worker is not { IsServing: true, IsSuspect: false, ReturnedWithoutData: not true })
        {
            return null;
        }

        ulong[] shardIds = [.. worker.ShardIds.Where(id => WorksWithWrittenShard(state, worker, id))];
        return shardIds.Length > 0 ? MessageCode.DiskStillWorks.With(worker.Id, shardIds.Length, shardIds[0]) : null;
    }

    // A shard counts as written unless the reports rule that out, because an imported one may report no index.
    // A replica that is cut off names no leader, but its index shows that it has its disk.
    private static bool WorksWithWrittenShard(IPlacementState state, Worker worker, ulong shardId) =>
        state.FindShard(shardId) is { Retiring: false } shard
        && shard.IndexOfMember(worker.Id) >= 0
        && state.GetReplica(shard, worker) is { LeaderView: not 0 } or { ReportsIndex: true }
        && !CopyProof.WasNeverWrittenTo(state, shard);
}
