using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Workers.Lifecycle;

/// <summary>Decides which worker an id belongs to.</summary>
/// <remarks>
/// An id is bound to the disk of the worker that it was assigned to. A worker fails if it starts on another worker's
/// disk, and could vote twice if it kept its id on an empty disk. The raft address identifies the disk, unless an
/// operator declares the disk lost or the <c>data_incarnation</c> changes.
/// </remarks>
internal static class WorkerIdentity
{
    /// <summary>
    /// Retires an id: the worker's address becomes free, its heartbeats are rejected, and its replicas must be
    /// replaced.
    /// </summary>
    /// <param name="draft">The state.</param>
    /// <param name="worker">The worker, in the form in which it should be stored.</param>
    /// <param name="reason">For the history.</param>
    public static void Retire(PlacementDraft draft, Worker worker, CodedMessage reason)
    {
        var retired = worker with
        {
            Healthy = false,
            DownSinceUnixMs = worker.IsDown ? worker.DownSinceUnixMs : draft.ClockUnixMs,
            DrainingSinceUnixMs = 0,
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
            ShardRetirement.HandleSilentWorker(draft, retired);
        }

        draft.Note(
            HistorySubject.Worker,
            MessageCode.WorkerRetired.With(worker.Id, reason, worker.Shards.Count),
            worker.Id);
    }

    /// <summary>
    /// Finds the known worker that a registration belongs to. Normally this is the owner of the Raft address. If the
    /// disk has changed, it is the retired worker that had this disk, if there is one.
    /// </summary>
    /// <returns>Null if the worker needs a new id.</returns>
    public static Worker? FindKnown(PlacementDraft draft, RegisterWorker registration)
    {
        var known = draft.FindByRaftAddress(registration.RaftAddress);
        return known is not null && !IsAnotherDisk(known, registration.DataIncarnation) ? known
            : registration.DataIncarnation.Length == 0 ? null
            : draft.FindRetired(registration.RaftAddress, registration.DataIncarnation);
    }

    /// <summary>
    /// Retires the previous owner of the registering worker's Raft address, if that is a different worker.
    /// </summary>
    public static void RetirePreviousOwner(PlacementDraft draft, RegisterWorker registration, Worker now)
    {
        if (draft.FindByRaftAddress(registration.RaftAddress) is { } former && former.Id != now.Id)
        {
            Retire(
                draft,
                former,
                MessageCode.OtherDiskAtAddress.With(former.RaftAddress, registration.DataIncarnation, former.DataIncarnation));
        }
    }

    /// <summary>Explains why a heartbeat with this id is refused.</summary>
    public static CodedMessage Refuse(PlacementDraft draft, ulong id)
    {
        var retired = draft.FindWorker(id) is { IsRetired: true }
            || draft.FindAbsent(id) is { Worker.IsRetired: true };
        var refusal = retired ? MessageCode.HeartbeatOfRetired
            : draft.FindAbsent(id) is not null ? MessageCode.HeartbeatOfRemoved
            : MessageCode.HeartbeatOfUnknown;
        return refusal.With(id);
    }

    private static bool IsAnotherDisk(Worker known, string incarnation) =>
        incarnation.Length > 0 && known.DataIncarnation.Length > 0 && incarnation != known.DataIncarnation;
}
