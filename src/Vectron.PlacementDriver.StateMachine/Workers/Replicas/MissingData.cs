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
/// <see cref="Level12.GuardedDisks"/>, the worker is only reported. A new <c>data_incarnation</c> shows another
/// disk even before the worker has announced anything, but not whether the old disk is lost or only not mounted.
/// </remarks>
internal static class MissingData
{
    /// <summary>Refuses a known worker's registration, and records that; null if the worker may register.</summary>
    public static CommandOutcome? RefuseAndRecord(PlacementDraft draft, Worker known, RegisterWorker registration)
    {
        var hasAnnounced = IsRefusedForHasData(known) || known.Capabilities.Contains(WorkerCapability.HasData);
        var hasStoppedAnnouncing = hasAnnounced && !registration.Capabilities.Contains(WorkerCapability.HasData);
        if (draft.FeatureLevel < Level12.GuardedDisks
            || !hasStoppedAnnouncing
            || !HasWrittenReplica(draft, known))
        {
            return null;
        }

        var refusal = MessageCode.RegistrationWithoutData.With(known.Id, known.RaftAddress);
        return Refuse(draft, known, refusal, hasOtherDisk: null);
    }

    /// <summary>
    /// Refuses a registration whose disk would retire the owner of its address, and records that; null if it may. With
    /// <c>full_snapshots</c>, a retirement moves every copy at once.
    /// </summary>
    public static CommandOutcome? RefuseOtherDiskAndRecord(PlacementDraft draft, RegisterWorker registration)
    {
        if (draft.FeatureLevel < Level13.GuardedIncarnations
            || draft.FindByRaftAddress(registration.RaftAddress) is not { HasFullSnapshots: true } owner
            || !WorkerIdentity.HasDiskChanged(owner, registration.DataIncarnation)
            || !HasWrittenReplica(draft, owner))
        {
            return null;
        }

        var refusal = MessageCode.RegistrationWithOtherDisk.With(
            owner.Id, owner.RaftAddress, registration.DataIncarnation, owner.DataIncarnation);
        return Refuse(draft, owner, refusal, hasOtherDisk: true);
    }

    /// <summary>Whether the worker was refused for lack of <c>has_data</c>, and not for another disk.</summary>
    public static bool IsRefusedForHasData(Worker worker) =>
        worker is { ReturnedWithoutData: true, ReturnedWithOtherDisk: null };

    /// <summary>Returns the flag after an accepted registration.</summary>
    public static bool? UpdateOnRegistration(IPlacementState state, Worker before, RegisterWorker registration)
    {
        // A refused worker starts no shard, so its directory stays empty, and has_data shows that its disk is back.
        if (state.FeatureLevel >= Level12.GuardedDisks)
        {
            return null;
        }

        var hasStoppedAnnouncing = before.Capabilities.Contains(WorkerCapability.HasData)
            && !registration.Capabilities.Contains(WorkerCapability.HasData);
        if (state.FeatureLevel >= Level10.MissingData && hasStoppedAnnouncing && HasWrittenReplica(state, before))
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

    private static CommandOutcome Refuse(PlacementDraft draft, Worker worker, CodedMessage refusal, bool? hasOtherDisk)
    {
        if (worker.ReturnedWithoutData != true || worker.ReturnedWithOtherDisk != hasOtherDisk)
        {
            draft.Put(worker with { ReturnedWithoutData = true, ReturnedWithOtherDisk = hasOtherDisk });
            draft.AddHistoryEntry(HistorySubject.Worker, refusal, worker.Id);
        }

        return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
    }

    private static bool NamesLeader(Worker worker, RecordHeartbeat heartbeat) =>
        LeaderViews.Of(heartbeat).Exists(view => view.LeaderId != 0 && worker.Hosts(view.ShardId));
}
