using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>Freezes the cluster when heartbeats show a later state than the driver has.</summary>
/// <remarks>
/// Only the driver assigns ids and raises epochs. If a worker reports a worker id, shard id or shard epoch that this
/// state has not reached, the worker must have received that value from a <em>later state</em>. The driver has
/// therefore lost changes, most likely because it was restored from a backup.
/// </remarks>
internal static class FreezeEvidence
{
    /// <summary>
    /// Applies the evidence in a heartbeat: reserves the sender's id if it is unregistered, starts or updates the
    /// freeze, and records the shards' members if the cluster is frozen.
    /// </summary>
    /// <returns>
    /// Whether to flag the sender with <c>ShowsLaterState</c>. A flagged worker gets an empty assignment list, even if
    /// the cluster is not frozen.
    /// </returns>
    public static bool FreezeIfOutdated(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        if (draft.FeatureLevel < Level2.ConfirmedFreezes)
        {
            // These levels freeze at once, so they flag no worker.
            FreezeOnAnyEvidence(draft, heartbeat);
            return false;
        }

        if (!IsRegistered(draft, heartbeat.WorkerId))
        {
            // Keep the sender's id from being given to another worker.
            draft.ReserveUnregisteredId(heartbeat.WorkerId);

            // An unregistered sender counts only while a backup is arriving, because that backup may list it.
            var isRestoring = draft.IncomingBackup is not null;
            if (!isRestoring)
            {
                return false;
            }
        }

        var unknown = UnknownValues.Find(draft, heartbeat);
        if (unknown.ShowsLaterState && IsEvidenceConfirmed(draft, heartbeat.WorkerId))
        {
            StartOrUpdateFreeze(draft, heartbeat.WorkerId, unknown);
        }

        RecordMembersIfFrozen(draft, heartbeat);
        return unknown.ShowsLaterState;
    }

    // The rule of earlier feature levels: one heartbeat is enough, even from an unregistered sender.
    private static void FreezeOnAnyEvidence(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var unknown = UnknownValues.Find(draft, heartbeat);
        if (unknown.ShowsLaterState)
        {
            StartOrUpdateFreeze(draft, heartbeat.WorkerId, unknown);
        }

        RecordMembersIfFrozen(draft, heartbeat);
    }

    private static bool IsRegistered(PlacementDraft draft, ulong workerId) =>
        IsListedAndNotRetired(draft, workerId) || IsForgottenButNotRemoved(draft, workerId);

    // A retired worker stays listed until its last replica is gone.
    private static bool IsListedAndNotRetired(PlacementDraft draft, ulong workerId) =>
        draft.FindWorker(workerId) is { IsRetired: false };

    // A forgotten worker is listed again by its next heartbeat.
    private static bool IsForgottenButNotRemoved(PlacementDraft draft, ulong workerId) =>
        draft.FindAbsentWorker(workerId) is { Removed: false };

    // A single worker may be wrong, or belong to another cluster. So a freeze begins only if a second worker also shows
    // a later state, or if there is no other worker.
    private static bool IsEvidenceConfirmed(PlacementDraft draft, ulong senderId)
    {
        if (draft.Freeze is not null)
        {
            // The freeze has already begun, so further evidence needs no second worker.
            return true;
        }

        var isOnlyWorker = true;
        foreach (var worker in draft.AllWorkers)
        {
            if (worker.Id == senderId || worker.IsRetired)
            {
                continue;
            }

            // The flag comes from an earlier heartbeat of this other worker.
            if (worker.ShowsLaterState == true)
            {
                return true;
            }

            isOnlyWorker = false;
        }

        return isOnlyWorker;
    }

    private static void StartOrUpdateFreeze(PlacementDraft draft, ulong senderId, UnknownValues unknown)
    {
        var freeze = draft.Freeze;
        if (freeze is null)
        {
            var reason = WithSender(draft, senderId, unknown.Describe(senderId));
            freeze = new ClusterFreeze { SinceUnixMs = draft.ClockUnixMs, Reason = draft.ToStoredForm(reason) };
            draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.ClusterFrozen.With(freeze.Reason));
        }

        draft.SetFreeze(freeze with
        {
            SeenWorkerId = Math.Max(freeze.SeenWorkerId, unknown.WorkerId),
            SeenShardId = Math.Max(freeze.SeenShardId, unknown.ShardId),
            SeenShardEpoch = Math.Max(freeze.SeenShardEpoch, unknown.ShardEpoch),
        });
    }

    // The message includes the Raft address, because a worker's credentials are tied to that address.
    private static CodedMessage WithSender(PlacementDraft draft, ulong senderId, CodedMessage evidence)
    {
        if (draft.FeatureLevel < Level2.ConfirmedFreezes)
        {
            return evidence;
        }

        var sender = draft.FindWorker(senderId);
        return sender is null ? evidence : MessageCode.LaterStateSeenAt.With(evidence, senderId, sender.RaftAddress);
    }

    private static void RecordMembersIfFrozen(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        if (draft.Freeze is not null)
        {
            ReportedMembers.Record(draft, heartbeat);
        }
    }
}
