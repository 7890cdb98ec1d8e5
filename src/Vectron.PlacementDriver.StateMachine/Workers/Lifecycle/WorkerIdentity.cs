using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>Decides which worker an id belongs to.</summary>
/// <remarks>
/// A worker id is bound to the worker's disk, for two reasons. A worker fails if it starts on a disk that was written
/// under another id. Also, a worker that reused its id with an empty disk could vote twice in a Raft election. The
/// driver assumes that a worker with the same Raft address still has the same disk, unless an operator has declared
/// the disk lost or the worker reports a different <c>data_incarnation</c>.
/// </remarks>
internal static class WorkerIdentity
{
    /// <summary>
    /// Retires an id: the worker's address becomes free, its heartbeats are rejected, and its replicas must be
    /// replaced.
    /// </summary>
    /// <param name="draft">The state.</param>
    /// <param name="worker">The worker to retire. Any changes that the caller made to it are stored too.</param>
    /// <param name="reason">Why the id is retired; recorded in the cluster's history.</param>
    public static void Retire(PlacementDraft draft, Worker worker, CodedMessage reason)
    {
        var retired = worker with
        {
            Healthy = false,
            DownSinceUnixMs = worker.IsDown ? worker.DownSinceUnixMs : draft.ClockUnixMs,
            DrainingSinceUnixMs = 0,
            IsDecommissioning = null,
            MaintenanceUntilUnixMs = 0,
            RetiredSinceUnixMs = draft.ClockUnixMs,
            Copies = [],
        };
        draft.ReleaseAddress(worker.RaftAddress);
        if (retired.Shards.IsEmpty)
        {
            draft.PutAbsent(new AbsentWorker(retired, draft.ClockUnixMs, Removed: true));
        }
        else
        {
            draft.Put(retired);

            // Like a silent worker, a retired one reports nothing. So deleted shards must stop waiting for it.
            ShardRetirement.StopWaitingFor(draft, retired);
        }

        draft.AddHistoryEntry(
            HistorySubject.Worker,
            MessageCode.WorkerRetired.With(worker.Id, reason, worker.Shards.Count),
            worker.Id);
    }

    /// <summary>Finds the known worker that a registration belongs to; null if the worker needs a new id.</summary>
    public static Worker? FindKnownWorker(PlacementDraft draft, RegisterWorker registration)
    {
        var addressOwner = draft.FindByRaftAddress(registration.RaftAddress);
        if (addressOwner is not null && !HasDiskChanged(addressOwner, registration.DataIncarnation))
        {
            return addressOwner;
        }

        // A retired worker may have come back to its old address with its old disk.
        var hasDataIncarnation = registration.DataIncarnation.Length > 0;
        return hasDataIncarnation
            ? draft.FindRetiredWorker(registration.RaftAddress, registration.DataIncarnation)
            : null;
    }

    /// <summary>
    /// Retires the previous owner of the registering worker's Raft address, if that is a different worker.
    /// </summary>
    public static void RetirePreviousOwner(PlacementDraft draft, RegisterWorker registration, Worker registeringWorker)
    {
        var previousOwner = draft.FindByRaftAddress(registration.RaftAddress);
        if (previousOwner is null || previousOwner.Id == registeringWorker.Id)
        {
            return;
        }

        var reason = MessageCode.OtherDiskAtAddress.With(
            previousOwner.RaftAddress, registration.DataIncarnation, previousOwner.DataIncarnation);
        Retire(draft, previousOwner, reason);
    }

    /// <summary>Explains why a heartbeat with this id is refused.</summary>
    public static CodedMessage ExplainHeartbeatRejection(PlacementDraft draft, ulong id)
    {
        var isRetired = draft.FindWorker(id) is { IsRetired: true }
            || draft.FindAbsentWorker(id) is { Worker.IsRetired: true };
        if (isRetired)
        {
            return MessageCode.HeartbeatOfRetired.With(id);
        }

        return draft.FindAbsentWorker(id) is not null
            ? MessageCode.HeartbeatOfRemoved.With(id)
            : MessageCode.HeartbeatOfUnknown.With(id);
    }

    /// <summary>Whether a registration names another disk than a worker has.</summary>
    public static bool HasDiskChanged(Worker known, string incarnation)
    {
        var areBothDisksNamed = incarnation.Length > 0 && known.DataIncarnation.Length > 0;
        return areBothDisksNamed && incarnation != known.DataIncarnation;
    }
}
