using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>Keeps <see cref="Worker.ReturnedWithoutData"/> up to date.</summary>
/// <remarks>
/// A worker that stops announcing <see cref="WorkerCapability.HasData"/> has an empty disk or an older build. The
/// driver cannot tell which, so no decision depends on this.
/// </remarks>
internal static class MissingData
{
    /// <summary>Returns the flag after a registration.</summary>
    public static bool? UpdateOnRegistration(IPlacementState state, Worker before, RegisterWorker registration)
    {
        var hasStoppedAnnouncing = before.Capabilities.Contains(WorkerCapability.HasData)
            && !registration.Capabilities.Contains(WorkerCapability.HasData);
        if (state.FeatureLevel >= FeatureLevels.MissingData && hasStoppedAnnouncing && HasWrittenReplica(state, before))
        {
            return true;
        }

        // The first start fills an empty directory with files, so has_data at a later start proves nothing.
        return before.ReturnedWithoutData;
    }

    /// <summary>Returns the flag after a heartbeat.</summary>
    public static bool? UpdateOnHeartbeat(Worker before, RecordHeartbeat heartbeat) =>
        before.ReturnedWithoutData is null || NamesLeader(before, heartbeat) ? null : true;

    /// <summary>Whether the worker is a member of a shard that was written to, and is not deleted.</summary>
    public static bool HasWrittenReplica(IPlacementState state, Worker worker) => worker.ShardIds.Any(id =>
        state.FindShard(id) is { Retiring: false } shard
        && shard.IndexOfMember(worker.Id) >= 0
        && CopyProof.GetHighestAppliedIndex(state, shard) != 0);

    private static bool NamesLeader(Worker worker, RecordHeartbeat heartbeat) =>
        LeaderViews.Of(heartbeat).Exists(view => view.LeaderId != 0 && worker.Hosts(view.ShardId));
}
