using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Restoring;

namespace Vectron.PlacementDriver.Domain;

/// <summary>Receives a backup, and replaces the state with it.</summary>
internal sealed partial class PlacementDraft
{
    // Set by ReplaceWith. ToChanges then lists no individual changes.
    private bool wasReplaced;

    /// <summary>The backup that is being received; null for none.</summary>
    public IncomingBackup? IncomingBackup { get; private set; }

    /// <summary>
    /// Shard ids that a restore skipped, because they may have been assigned after the backup was taken.
    /// </summary>
    public ImmutableArray<IdRange> SkippedShardIds { get; private set; }

    /// <summary>
    /// Worker ids that unregistered workers are already using, although this state never assigned them. Sorted
    /// ascending; null for none.
    /// </summary>
    public ImmutableArray<ulong>? ReservedWorkerIds { get; private set; }

    /// <summary>The revision of the last command that changed something.</summary>
    public long CurrentRevision => Revision;

    /// <summary>Starts to receive a backup. Replaces any other restore in progress.</summary>
    /// <returns>The restore's id.</returns>
    public ulong BeginRestore(string reason)
    {
        var restoreId = (ulong)NextRevision;
        SetIncomingBackup(new IncomingBackup { Id = restoreId, Reason = reason, SinceUnixMs = ClockUnixMs });
        return restoreId;
    }

    public void SetIncomingBackup(IncomingBackup? incoming)
    {
        IncomingBackup = incoming;
        hasChanges = true;
    }

    /// <summary>Discards the received parts, and ends the freeze if it exists only for this restore.</summary>
    public void AbandonRestore()
    {
        SetIncomingBackup(null);

        if (Freeze is null)
        {
            return;
        }

        // The Seen* values are 0 unless a worker has reported an id or epoch that is newer than this state.
        var hasSeenNothingNewer = Freeze is { SeenWorkerId: 0, SeenShardId: 0, SeenShardEpoch: 0 };
        if (hasSeenNothingNewer && Freeze.Reason.HasCode(MessageCode.BackupBeingRestored))
        {
            Freeze = null;
            MarkAllListsChanged();
        }
    }

    /// <summary>
    /// Replaces this state with <paramref name="other"/>, but keeps this cluster's identity and nodes. The clock and
    /// the assignments epoch never decrease. The revision and the id counters are taken from <paramref name="other"/>
    /// as they are, so the caller must already have raised them there. Ends any freeze.
    /// </summary>
    public void ReplaceWith(PlacementSnapshot other)
    {
        ClockUnixMs = Math.Max(ClockUnixMs, other.ClockUnixMs);
        AssignmentsEpoch = Math.Max(AssignmentsEpoch, other.AssignmentsEpoch);
        Load(other);
        Freeze = null;
        IncomingBackup = null;
        hasChanges = true;
        wasReplaced = true;
    }

    // Loads every part of the state that a restore replaces.
    [MemberNotNull(
        nameof(Settings), nameof(SettingsHistory), nameof(SearchOnlyWorkerIds), nameof(Reshapes), nameof(history),
        nameof(workers), nameof(absentWorkers), nameof(workerIdsByRaftAddress), nameof(rerankers),
        nameof(rerankerIdsByGrpcAddress), nameof(collections), nameof(shards), nameof(hostIndex))]
    private void Load(PlacementSnapshot state)
    {
        Revision = state.Revision;
        Settings = state.Settings;
        SettingsHistory = state.SettingsHistory;
        SearchOnlyWorkerIds = state.SearchOnlyWorkerIds;
        NextWorkerId = state.NextWorkerId;
        NextShardId = state.NextShardId;
        NextRerankerId = state.NextRerankerId;
        SkippedShardIds = state.SkippedShardIds;
        ReservedWorkerIds = state.ReservedWorkerIds;
        Pauses = state.Pauses;
        Reshapes = state.Reshapes;
        history = state.History;
        workers = state.Workers.ToBuilder();
        absentWorkers = state.AbsentWorkers.ToBuilder();
        workerIdsByRaftAddress = state.WorkerIdsByRaftAddress.ToBuilder();
        rerankers = state.Rerankers.ToBuilder();
        rerankerIdsByGrpcAddress = state.RerankerIdsByGrpcAddress.ToBuilder();
        collections = state.Collections.ToBuilder();
        shards = state.Shards.ToBuilder();
        hostIndex = new HostIndex(this, state);
    }
}
