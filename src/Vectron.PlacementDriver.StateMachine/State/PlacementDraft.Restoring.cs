using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Receives a backup, and replaces the state with it.</summary>
internal sealed partial class PlacementDraft
{
    // Set by ReplaceWith. FindNonRoutineChanges then lists no individual changes.
    private bool wasReplaced;

    /// <summary>The backup that is being received; null for none.</summary>
    public IncomingBackup? IncomingBackup { get; private set; }

    /// <summary>
    /// Shard ids that this cluster has skipped, because another state may have used them.
    /// </summary>
    public ImmutableArray<IdRange> SkippedShardIds { get; private set; }

    /// <summary>
    /// Worker ids that unregistered workers are already using, although this state never assigned them. Sorted
    /// ascending; null for none.
    /// </summary>
    public ImmutableArray<ulong>? ReservedWorkerIds { get; private set; }

    /// <inheritdoc cref="PlacementSnapshot.LostStateSigns"/>
    public LostStateSigns? LostStateSigns { get; private set; }

    /// <inheritdoc cref="PlacementSnapshot.FirstDay"/>
    public FirstDay? FirstDay { get; private set; }

    /// <inheritdoc cref="PlacementSnapshot.FirstShardId"/>
    public ulong? FirstShardId { get; private set; }

    /// <inheritdoc cref="PlacementSnapshot.NewerBackupIds"/>
    public NewerBackupIds? NewerBackupIds { get; private set; }

    /// <summary>
    /// The id that <see cref="SkipIdsAfterRestart"/> has named in this log entry; null for none. It is not stored.
    /// </summary>
    public ulong? ShardIdAtRestart { get; set; }

    public bool HasRetiredWorkerAt(string raftAddress) =>
        workers.Values.Concat(absentWorkers.Values.Select(absent => absent.Worker))
            .Any(worker => worker.IsRetired && worker.RaftAddress == raftAddress);

    public void SetFirstDay(FirstDay firstDay)
    {
        hasChanges |= FirstDay != firstDay;
        FirstDay = firstDay;
    }

    /// <summary>Stores higher id counters. Workers keep the shards whose ids are skipped.</summary>
    public void SkipIds(ulong newNextWorkerId, ulong newNextShardId)
    {
        SkipShardIds(newNextShardId);
        NextWorkerId = newNextWorkerId;
        FirstDay = null;
    }

    /// <summary>Stores a higher next shard id. Workers keep the shards whose ids are skipped.</summary>
    public void SkipShardIds(ulong newNextShardId)
    {
        SkippedShardIds = IdRange.Add(SkippedShardIds, first: NextShardId, end: newNextShardId);
        NextShardId = newNextShardId;
        hasChanges = true;
    }

    /// <summary>Stores the first shard id, and skips the ids below it. A higher counter stays as it is.</summary>
    public void BeginShardIdsAt(ulong firstId)
    {
        FirstShardId = firstId;
        if (firstId > NextShardId)
        {
            SkipShardIds(firstId);
        }

        hasChanges = true;
    }

    public void SetNewerBackupIds(NewerBackupIds? ids)
    {
        NewerBackupIds = ids;
        hasChanges = true;
    }

    public void SetLostStateSigns(LostStateSigns signs)
    {
        LostStateSigns = signs;
        hasChanges = true;
    }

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
        if (Freeze is not null && ExistsOnlyForRestore(Freeze))
        {
            EndFreeze();
        }
    }

    private bool ExistsOnlyForRestore(ClusterFreeze freeze)
    {
        var hasSeenNoLaterState = freeze is { SeenWorkerId: 0, SeenShardId: 0, SeenShardEpoch: 0 };
        var isForRestore = FeatureLevel >= Level13.DecidingFields
            ? freeze.IsForRestore == true
            : Level12Readers.IsForRestore(freeze);
        return hasSeenNoLaterState && isForRestore;
    }

    /// <summary>
    /// Replaces this state with <paramref name="other"/>, and ends any freeze. The cluster keeps its identity, nodes
    /// and feature level. The clock and the assignments epoch never decrease.
    /// </summary>
    /// <param name="other">
    /// A backup that <see cref="EpochBump"/> has raised. Its revision and id counters are taken as they are.
    /// </param>
    public void ReplaceWith(PlacementSnapshot other)
    {
        ClockUnixMs = Math.Max(ClockUnixMs, other.ClockUnixMs);
        AssignmentsEpoch = Math.Max(AssignmentsEpoch, other.AssignmentsEpoch);
        Load(other);

        // Nobody knows when the backup's outages ended. The leader records anew those that go on.
        OpenOutages = OpenOutages.Clear();
        Freeze = null;
        IncomingBackup = null;
        LostStateSigns = null;
        FirstDay = null;
        hasChanges = true;
        wasReplaced = true;
    }
}
