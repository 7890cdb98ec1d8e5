using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Checks whether the driver's membership changes were safe, given what it could know when it requested them.
/// </summary>
/// <remarks>
/// A <em>complete replica</em> is live (it runs and has caught up), and its data has no gaps. Gaps arise, for example,
/// when it installs a snapshot without vectors.
/// </remarks>
internal sealed partial class ShardGroup
{
    // Long enough for a driver to have noticed that a member is down.
    private static readonly TimeSpan FailureDetectionTime = TimeSpan.FromSeconds(90);

    // Tracks how many complete replicas the driver must keep.
    private readonly RedundancyFloor redundancyFloor = new();

    private readonly SortedDictionary<ulong, DateTimeOffset> epochFirstSeenAt = [];

    private int CompleteReplicaCount => memberIds.Count(IsLiveWithoutGaps);

    /// <summary>Records that an operator has changed the replication factor, so fewer replicas may be enough.</summary>
    public void RecordFactorChange(int replicationFactor) => redundancyFloor.RecordFactorChange(replicationFactor);

    /// <summary>Records when any worker first saw the given epoch in an assignment list.</summary>
    public void RecordEpochSeen(ulong epoch, DateTimeOffset now) => epochFirstSeenAt.TryAdd(epoch, now);

    // A change counts as requested when a worker first saw its epoch, or now if no worker has.
    private DateTimeOffset GetRequestTime(ulong epoch, DateTimeOffset now) =>
        epochFirstSeenAt.GetValueOrDefault(epoch, now);

    // The driver must not add a member while another member is known to be down.
    private string? FindAdditionProblem(ulong workerId, DateTimeOffset requestedAt)
    {
        foreach (var memberId in memberIds)
        {
            if (WasKnownDown(memberId, requestedAt))
            {
                return $"shard {shardId} added member {workerId} while member {memberId} was down";
            }
        }

        return null;
    }

    private bool WasKnownDown(ulong workerId, DateTimeOffset requestedAt)
    {
        if (!replicas.TryGetValue(workerId, out var replica))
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

    // The removed worker has already left the members.
    private string? FindRemovalProblem(ulong workerId, DateTimeOffset requestedAt)
    {
        var remainingComplete = memberIds.Count(member => WasPresumedComplete(member, requestedAt));
        return IsRunning(workerId)
            ? FindRunningRemovalProblem(workerId, remainingComplete, requestedAt)
            : FindStoppedRemovalProblem(workerId, remainingComplete);
    }

    // Whether the driver could assume at the time of its request that a replica was complete.
    private bool WasPresumedComplete(ulong workerId, DateTimeOffset requestedAt)
    {
        if (!replicas.TryGetValue(workerId, out var replica))
        {
            return false;
        }

        if (!replica.IsRunning)
        {
            // The driver may not have noticed the stop yet.
            return replica.HasEverCaughtUp && !WasKnownDown(workerId, requestedAt);
        }

        if (IsLiveWithoutGaps(workerId))
        {
            return true;
        }

        // The driver could not foresee what a replica would lose in a later restart.
        var wasRestartedAfterRequest = replica.StartedAt > requestedAt;
        return replica.HasEverCaughtUp && wasRestartedAfterRequest;
    }

    private bool IsLiveWithoutGaps(ulong workerId) => IsLive(workerId) && replicas[workerId].Gaps.IsEmpty;

    // A complete replica may be removed only if enough others remain.
    private string? FindRunningRemovalProblem(ulong workerId, int remainingComplete, DateTimeOffset requestedAt)
    {
        var wasCompleteAtRequest = IsLiveWithoutGaps(workerId) && replicas[workerId].StartedAt <= requestedAt;
        if (wasCompleteAtRequest && remainingComplete < redundancyFloor.MinCompleteReplicas)
        {
            var remaining = Plural.Of(remainingComplete, "complete replica");
            return $"shard {shardId} lost its replica on worker {workerId} "
                + $"and has only {remaining} left instead of {redundancyFloor.MinCompleteReplicas}";
        }

        return null;
    }

    // A stopped replica may come back. It must stay if the shard is short of copies and cannot make a new one.
    private string? FindStoppedRemovalProblem(ulong workerId, int remainingComplete)
    {
        // The floor's minimum is of no use here, because it fell when the replica stopped. The shard should have as
        // many copies as at first, unless an operator has set a lower replication factor.
        var wantedCount = Math.Min(InitialMembers.Count, redundancyFloor.MaxReplicas);
        if (remainingComplete < wantedCount && IsIrreplaceableCopy(workerId))
        {
            return $"shard {shardId} removed worker {workerId}, whose complete copy cannot be sent to a new member";
        }

        return null;
    }

    private bool IsIrreplaceableCopy(ulong workerId)
    {
        var hasSnapshotWithWrites = CountWritesUpTo(SnapshotIndex) > 0;
        if (!hasSnapshotWithWrites)
        {
            // A new member can get every write from the log.
            return false;
        }

        var replica = replicas.GetValueOrDefault(workerId);
        var isStoppedWithoutGaps = replica is { IsRunning: false, HasCaughtUp: true, Gaps.IsEmpty: true };

        // A new member would get the older writes only through the leader's snapshot.
        return isStoppedWithoutGaps && !replicas[Leader].SendsVectors;
    }
}
