using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Checks whether the driver's membership changes were safe, given what it could know when it requested them.
/// </summary>
/// <remarks>
/// A <em>complete replica</em> runs, has its first copy of the group's data, and has no gaps in that copy. Gaps arise,
/// for example, when it installs a snapshot without vectors. A <em>reliable</em> member is complete, or the driver
/// could not know otherwise when it made its request.
/// </remarks>
internal sealed partial class ShardGroup
{
    // Long enough for a driver to have noticed that a member is down.
    private static readonly TimeSpan FailureDetectionTime = TimeSpan.FromSeconds(90);

    // Tracks how many complete replicas the driver must keep. The floor sinks when a replica stops or loses its disk.
    private readonly RedundancyFloor redundancyFloor = new();

    private readonly SortedDictionary<ulong, DateTimeOffset> epochFirstSeenAt = [];

    /// <summary>
    /// Whether a scrub has told the driver that a right copy is wrong. Removing a right copy is then not its mistake.
    /// </summary>
    public bool WasDriverMisled { get; set; }

    private int CompleteReplicaCount => memberIds.Count(IsComplete);

    /// <summary>Records that an operator has changed the replication factor, so fewer replicas may be enough.</summary>
    public void RecordFactorChange(int replicationFactor) => redundancyFloor.RecordFactorChange(replicationFactor);

    /// <summary>Records when any worker first saw the given epoch in an assignment list.</summary>
    public void RecordEpochSeen(ulong epoch, DateTimeOffset now) => epochFirstSeenAt.TryAdd(epoch, now);

    private bool IsComplete(ulong nodeId) => IsLive(nodeId) && replicas[nodeId].Gaps.IsEmpty;

    // A change counts as requested when a worker first saw its epoch, or now if no worker has.
    private DateTimeOffset GetRequestTime(ulong epoch, DateTimeOffset now) =>
        epochFirstSeenAt.GetValueOrDefault(epoch, now);

    // The driver must not add a voter while a member is known to be down, or any member that the leader cannot fill.
    private string? FindAdditionProblem(ulong nodeId, bool isLearner, DateTimeOffset requestedAt)
    {
        foreach (var memberId in memberIds)
        {
            if (!isLearner && WasKnownDown(memberId, requestedAt))
            {
                return $"shard {shardId} added member {nodeId} while member {memberId} was down";
            }
        }

        if (WasKnownToFillNobody(requestedAt))
        {
            return $"shard {shardId} added member {nodeId}, which cannot be filled by a leader that reports index 0";
        }

        return null;
    }

    // An index returns to 0 only at a restart. So a leader that reports 0 now has done so since its election.
    private bool WasKnownToFillNobody(DateTimeOffset requestedAt) =>
        GetStaleIndex(Leader) == 0 && WriteCount > 0 && requestedAt - electedAt > FailureDetectionTime;

    private bool WasKnownDown(ulong nodeId, DateTimeOffset requestedAt)
    {
        if (!replicas.TryGetValue(nodeId, out var replica))
        {
            // The worker has never started its replica.
            return true;
        }

        if (replica.IsRunning)
        {
            return false;
        }

        var downtime = requestedAt - replica.StoppedAt;
        return downtime > FailureDetectionTime;
    }

    // The group has already committed the removal, so memberIds has only the remaining members.
    private string? FindRemovalProblem(ulong removedId, DateTimeOffset requestedAt)
    {
        var reliableCount = memberIds.Count(memberId => WasReliable(memberId, requestedAt));
        return IsRunning(removedId)
            ? FindProblemRemovingRunningReplica(removedId, reliableCount, requestedAt)
            : FindProblemRemovingStoppedReplica(removedId, reliableCount, requestedAt);
    }

    private bool WasReliable(ulong memberId, DateTimeOffset requestedAt)
    {
        if (!replicas.TryGetValue(memberId, out var replica))
        {
            return false;
        }

        if (!replica.IsRunning)
        {
            // The driver may not have noticed the stop yet, even if the replica has lost its disk since.
            return replica.HasEverHadCopy && !WasKnownDown(memberId, requestedAt);
        }

        // The first copy of an unwritten shard is in no way worse than a complete one.
        if (IsComplete(memberId) || (WriteCount == 0 && !replica.HasEverHadCopy))
        {
            return true;
        }

        // The driver could not foresee that a later restart would cost the replica some writes or its disk.
        return replica.HasEverHadCopy && HasStartedAfter(replica, requestedAt);
    }

    private static bool HasStartedAfter(GroupReplica replica, DateTimeOffset time) => replica.StartedAt > time;

    // A complete replica may be removed only if the reliable members still reach the floor.
    private string? FindProblemRemovingRunningReplica(ulong removedId, int reliableCount, DateTimeOffset requestedAt)
    {
        // The driver cannot know of silent damage, so it may have counted on a damaged copy.
        if (!IsComplete(removedId) || WasDriverMisled || WasDamaged)
        {
            return null;
        }

        if (HasStartedAfter(replicas[removedId], requestedAt))
        {
            // The driver could not foresee that the replica would come back.
            return null;
        }

        if (reliableCount < redundancyFloor.MinCompleteReplicas)
        {
            var remaining = Plural.Of(reliableCount, "complete replica");
            return $"shard {shardId} lost its replica on worker {NodeIds.GetWorkerId(removedId)} "
                + $"and has only {remaining} left instead of {redundancyFloor.MinCompleteReplicas}";
        }

        return null;
    }

    // A stopped replica may come back. It must stay if the shard is short of copies and cannot make a new one.
    private string? FindProblemRemovingStoppedReplica(ulong removedId, int reliableCount, DateTimeOffset requestedAt)
    {
        // The replica's own stop may have lowered the floor, so the floor would ask for too few. The shard should have
        // as many copies as at first, unless an operator has set a lower replication factor.
        var wantedCount = Math.Min(InitialMembers.Count, redundancyFloor.OperatorReplicationFactor);
        if (reliableCount < wantedCount && IsIrreplaceableCopy(removedId, requestedAt))
        {
            return $"shard {shardId} removed worker {NodeIds.GetWorkerId(removedId)}, "
                + "whose complete copy cannot be sent to a new member";
        }

        return null;
    }

    private bool IsIrreplaceableCopy(ulong removedId, DateTimeOffset requestedAt)
    {
        var hasSnapshotWithWrites = CountWritesUpTo(SnapshotIndex) > 0;
        if (!hasSnapshotWithWrites)
        {
            // A new member can get every write from the log.
            return false;
        }

        var replica = replicas.GetValueOrDefault(removedId);
        var wouldBeCompleteIfRunning = replica is { IsRunning: false, HasFirstCopy: true, Gaps.IsEmpty: true };

        // A new member would get the older writes only through the leader's snapshot.
        return wouldBeCompleteIfRunning && (!replicas[Leader].SendsVectors || WasKnownToFillNobody(requestedAt));
    }
}
