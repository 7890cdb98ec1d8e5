using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>
/// The highest worker id, shard id and shard epoch in a heartbeat that the driver's state has not issued. Each is 0 if
/// the heartbeat has no such value. They are the <see cref="FreezeEvidence"/>.
/// </summary>
internal readonly record struct UnknownValues(ulong WorkerId, ulong ShardId, ulong ShardEpoch)
{
    private const ulong None = 0;

    // Values above these limits are treated as errors, not as evidence, because no real cluster reaches them. A huge id
    // could also make a freeze impossible to end: ending it adds a margin to the highest id seen, and the result must
    // fit in 32 bits.
    public const ulong MaxPlausibleId = int.MaxValue;
    private const ulong MaxPlausibleEpoch = long.MaxValue;

    /// <summary>Whether the heartbeat has any value that the state has not issued.</summary>
    public bool ShowsLaterState => WorkerId != None || ShardId != None || ShardEpoch != None;

    /// <summary>Compares a heartbeat with the state.</summary>
    public static UnknownValues Find(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var workerId = GetIdIfNeverIssued(heartbeat.WorkerId, draft.NextWorkerId);
        var shardId = None;
        var epoch = None;
        foreach (var id in heartbeat.RunningShards)
        {
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, id));
        }

        foreach (var report in heartbeat.Leaders)
        {
            // Only the report's shard id counts, not the leader id that it names.
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, report.ShardId));
        }

        foreach (var report in heartbeat.Memberships)
        {
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, report.ShardId));
            foreach (var member in report.Members)
            {
                var memberId = ReportedMembers.GetWorkerId(draft, member);
                workerId = Math.Max(workerId, GetIdIfNeverIssued(memberId, draft.NextWorkerId));
            }
        }

        foreach (var report in heartbeat.Progress)
        {
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, report.ShardId));
            if (HasUnknownEpoch(draft, report))
            {
                epoch = Math.Max(epoch, report.ShardEpoch);
            }
        }

        return new UnknownValues(workerId, shardId, epoch);
    }

    /// <summary>Names one of the values, as the reason for a freeze.</summary>
    public CodedMessage Describe(ulong senderId) => this switch
    {
        { WorkerId: not None } => MessageCode.LaterWorkerSeen.With(senderId, WorkerId),
        { ShardId: not None } => MessageCode.LaterShardSeen.With(senderId, ShardId),
        _ => MessageCode.LaterShardEpochSeen.With(senderId, ShardEpoch),
    };

    private static ulong GetIdIfNeverIssued(ulong id, ulong nextId) => id >= nextId && id <= MaxPlausibleId ? id : None;

    // A restore skips the shard ids that may have been assigned after the backup. They are below NextShardId, but
    // still count as unknown while the cluster is frozen.
    private static ulong GetShardIdIfUnknown(PlacementDraft draft, ulong id)
    {
        var isMissingWhileFrozen = draft.Freeze is not null && draft.FindShard(id) is null;
        if (isMissingWhileFrozen && IdRange.Contains(draft.SkippedShardIds, id))
        {
            return id;
        }

        return GetIdIfNeverIssued(id, draft.NextShardId);
    }

    private static bool HasUnknownEpoch(PlacementDraft draft, ShardProgressReport report)
    {
        if (report.ShardEpoch > MaxPlausibleEpoch)
        {
            return false;
        }

        return draft.FindShard(report.ShardId) is { } shard && report.ShardEpoch > shard.Epoch;
    }
}
