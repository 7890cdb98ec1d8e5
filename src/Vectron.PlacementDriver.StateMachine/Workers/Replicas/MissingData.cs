using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>
/// Refuses a worker that returns without its data, and keeps <see cref="Worker.ReturnedWithoutData"/> up to date.
/// </summary>
/// <remarks>
/// A worker that stops announcing <see cref="WorkerCapability.HasData"/> has an empty disk or an older build. The
/// driver cannot tell which, and with an empty disk the worker would vote although it has forgotten its logs. Below
/// <see cref="FeatureLevels.GuardedDisks"/>, the worker is only reported.
/// </remarks>
internal static class MissingData
{
    /// <summary>Refuses a known worker's registration, and records that; null if the worker may register.</summary>
    public static CommandOutcome? RefuseAndRecord(PlacementDraft draft, Worker known, RegisterWorker registration)
    {
        var isRecorded = known.ReturnedWithoutData == true;
        var hasAnnounced = isRecorded || known.Capabilities.Contains(WorkerCapability.HasData);
        var hasStoppedAnnouncing = hasAnnounced && !registration.Capabilities.Contains(WorkerCapability.HasData);
        if (draft.FeatureLevel < FeatureLevels.GuardedDisks
            || !hasStoppedAnnouncing
            || !HasWrittenReplica(draft, known))
        {
            return null;
        }

        var refusal = MessageCode.RegistrationWithoutData.With(known.Id, known.RaftAddress);
        if (!isRecorded)
        {
            draft.Put(known with { ReturnedWithoutData = true });
            draft.AddHistoryEntry(HistorySubject.Worker, refusal, known.Id);
        }

        return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
    }

    /// <summary>Returns the flag after an accepted registration.</summary>
    public static bool? UpdateOnRegistration(IPlacementState state, Worker before, RegisterWorker registration)
    {
        // A refused worker starts no shard, so its directory stays empty, and has_data shows that its disk is back.
        if (state.FeatureLevel >= FeatureLevels.GuardedDisks)
        {
            return null;
        }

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
