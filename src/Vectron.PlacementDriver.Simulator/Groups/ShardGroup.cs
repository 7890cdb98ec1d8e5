using System.Collections.Immutable;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Models the parts of a shard's Raft group that matter to the driver: the members, which of them are running and have
/// the data, and the leader. Before each access, the group applies any timed events that are due. The random seed
/// decides who wins an election. Not thread-safe; <see cref="ShardGroups"/> adds the locking.
/// </summary>
/// <remarks>
/// The group also judges the driver. Like a real group, it commits a membership change even if the change is unsafe.
/// The result then names the driver's mistake as its <see cref="GroupChangeResult.Problem"/>.
/// <para>
/// Here a replica is <em>live</em> if it runs and has finished its first catch-up. A live replica is <em>complete</em>
/// if its data has no gaps, which arise when it installs a snapshot without vectors.
/// </para>
/// <para>This file has the membership. The class's other files have the log, the data, reshapes and timers.</para>
/// </remarks>
internal sealed partial class ShardGroup(
    ulong shardId, string collection, ImmutableSortedDictionary<ulong, string> initialMembers, ulong seed, GroupTimings timings)
{
    private const ulong NoLeader = 0;

    // Long enough for a driver to have noticed that a member is down.
    private static readonly TimeSpan FailureDetectionTime = TimeSpan.FromSeconds(90);

    private readonly Dictionary<ulong, GroupReplica> replicas = [];
    private readonly SortedSet<ulong> formerMemberIds = [];

    // Tracks how many live, complete replicas the driver must keep.
    private readonly RedundancyFloor redundancyFloor = new();

    private readonly SortedDictionary<ulong, DateTimeOffset> epochFirstSeenAt = [];

    // The keys of Members in ascending order, which its setter keeps up to date. An array is much faster to iterate.
    private ulong[] memberIds = [.. initialMembers.Keys];

    /// <summary>The group's initial members. A replica that bootstraps with a different set is refused.</summary>
    public ImmutableSortedDictionary<ulong, string> InitialMembers { get; } = initialMembers;

    /// <summary>The collection that the shard belongs to.</summary>
    public string Collection { get; } = collection;

    /// <summary>The members' Raft addresses, by worker id.</summary>
    public ImmutableSortedDictionary<ulong, string> Members
    {
        get;
        private set
        {
            field = value;
            memberIds = [.. value.Keys];
        }
    } = initialMembers;

    /// <summary>The Raft index of the last membership change. Starts at the number of initial members.</summary>
    public ulong ConfigChangeId { get; private set; } = (ulong)initialMembers.Count;

    /// <summary>The leader's worker id, or 0 if there is none.</summary>
    public ulong Leader { get; private set; }

    /// <summary>Whether a majority of the initial members has started. From then on the group can hold data.</summary>
    public bool HasFormed { get; private set; }

    /// <summary>
    /// Whether the driver has acknowledged a heartbeat that reported the leader. From then on, the driver must not tell
    /// any worker to bootstrap this group.
    /// </summary>
    public bool WasLeaderReported { get; set; }

    /// <summary>The group's actual health.</summary>
    public GroupHealth Health => new(
        Leader,
        MemberCount: Members.Count,
        LiveCount: memberIds.Count(IsLive),
        CaughtUpCount: memberIds.Count(HasCaughtUp));

    private bool HasLeader => Leader != NoLeader;

    private int Majority => (Members.Count / 2) + 1;

    // Every running member can vote, even while it is catching up.
    private bool HasQuorum => memberIds.Count(IsRunning) >= Majority;

    // Only a live member can confirm writes.
    private bool CanCommit => HasLeader && memberIds.Count(IsLive) >= Majority;

    private int CompleteReplicaCount => memberIds.Count(IsLiveWithoutGaps);

    /// <summary>
    /// Bootstraps an initial member. If the group already has data, the member catches up from the others.
    /// </summary>
    /// <remarks>
    /// A second bootstrap is an error only after a leader was reported. Before that, the driver cannot tell a lost disk
    /// from a restart.
    /// </remarks>
    public StartOutcome Bootstrap(ulong workerId, DateTimeOffset now)
    {
        var replica = GetOrAddReplica(workerId);
        if (WasLeaderReported && replica.HasEverCaughtUp)
        {
            return StartOutcome.AlreadyBootstrapped;
        }

        var isUnwritten = LastWriteIndex == 0;
        if (isUnwritten)
        {
            // There is nothing to catch up with.
            replica.HasCaughtUp = true;
        }

        Start(workerId, now);
        return StartOutcome.Running;
    }

    /// <summary>Starts a replica. The replica is either a member already or waits to become one.</summary>
    public void Start(ulong workerId, DateTimeOffset now)
    {
        var replica = GetOrAddReplica(workerId);
        if (!replica.IsRunning)
        {
            replica.IsRunning = true;
            replica.StartedAt = now;
            Reevaluate(now);
        }
    }

    /// <summary>Stops a replica, and remembers how far it has followed the log.</summary>
    public void Stop(ulong workerId, DateTimeOffset now)
    {
        if (replicas.GetValueOrDefault(workerId) is not { IsRunning: true } replica)
        {
            return;
        }

        ApplyDueEvents(now);
        if (replica.IsInSync)
        {
            replica.AppliedCount = EntryCount;
            replica.LogEnd = logLength;
        }

        replica.IsRunning = false;
        replica.IsInSync = false;
        replica.HungAtIndex = null;
        replica.StoppedAt = now;
        replica.KnownLeaderId = NoLeader;
        replica.CatchUpEndsAt = null;
        redundancyFloor.RecordReplicaLoss(CompleteReplicaCount);
        Reevaluate(now);
    }

    /// <summary>Records that a replica's disk is lost.</summary>
    public void LoseDisk(ulong workerId, DateTimeOffset now)
    {
        if (replicas.GetValueOrDefault(workerId) is { } replica)
        {
            replica.HasCaughtUp = false;
            replica.IsInSync = false;
            replica.AppliedCount = 0;
            replica.LogStart = 0;
            replica.LogEnd = 0;
            replica.Gaps = [];
            redundancyFloor.RecordReplicaLoss(CompleteReplicaCount);
            Reevaluate(now);
        }
    }

    /// <summary>The leader as known to a replica, or 0.</summary>
    public ulong GetLeaderKnownTo(ulong workerId) => replicas.GetValueOrDefault(workerId)?.KnownLeaderId ?? NoLeader;

    /// <summary>Records when any worker first saw the given epoch in an assignment list.</summary>
    public void RecordEpochSeen(ulong epoch, DateTimeOffset now) => epochFirstSeenAt.TryAdd(epoch, now);

    /// <summary>
    /// Adds a voter. Fails if there is no quorum, if the id belongs to a former member, or if another member has the
    /// address.
    /// </summary>
    /// <param name="workerId">Worker id.</param>
    /// <param name="address">The worker's Raft address.</param>
    /// <param name="epoch">
    /// The epoch of the assignment list that requests the change. The request is checked against the state that the
    /// group had when a worker first saw that epoch, because the driver could not know about later events. Pass 0 to
    /// check the request against the group's current state.
    /// </param>
    /// <param name="now">The current time.</param>
    public GroupChangeResult TryAddMember(ulong workerId, string address, ulong epoch, DateTimeOffset now)
    {
        if (FindMemberConflict(workerId, address) is { } conflict)
        {
            return new(IsCommitted: false, conflict);
        }

        if (!CanCommit || Members.ContainsKey(workerId))
        {
            return new(IsCommitted: false);
        }

        var requestedAt = epochFirstSeenAt.GetValueOrDefault(epoch, now);
        var problem = FindAdditionProblem(workerId, requestedAt);
        Members = Members.Add(workerId, address);
        OnMembershipChanged(now);
        return new(IsCommitted: true, problem);
    }

    /// <summary>Removes a voter permanently. Refused without a quorum.</summary>
    /// <param name="workerId">Worker id.</param>
    /// <param name="epoch">See <see cref="TryAddMember"/>.</param>
    /// <param name="now">The current time.</param>
    public GroupChangeResult TryRemoveMember(ulong workerId, ulong epoch, DateTimeOffset now)
    {
        if (!CanCommit || !Members.ContainsKey(workerId))
        {
            return new(IsCommitted: false);
        }

        var requestedAt = epochFirstSeenAt.GetValueOrDefault(epoch, now);
        formerMemberIds.Add(workerId);
        Members = Members.Remove(workerId);
        var problem = FindRemovalProblem(workerId, requestedAt);
        redundancyFloor.RecordReplicaLoss(CompleteReplicaCount);
        OnMembershipChanged(now);
        return new(IsCommitted: true, problem);
    }

    /// <summary>Elects another live member if the given worker leads, as happens when that worker pauses briefly.</summary>
    public void ElectAnotherLeader(ulong workerId, DateTimeOffset now)
    {
        if (Leader != workerId)
        {
            return;
        }

        var candidates = Array.FindAll(memberIds, id => id != workerId && IsLive(id));
        if (candidates.Length == 0)
        {
            return;
        }

        // The next higher id wins. After the highest id, the lowest id follows.
        var winnerId = candidates.FirstOrDefault(id => id > workerId, defaultValue: candidates[0]);
        TryTransferLeadership(winnerId, now);
    }

    /// <summary>Records that an operator has changed the replication factor, so fewer replicas may be enough.</summary>
    public void RecordFactorChange(int replicationFactor) => redundancyFloor.RecordFactorChange(replicationFactor);

    /// <summary>Transfers leadership to a live member.</summary>
    public GroupChangeResult TryTransferLeadership(ulong targetId, DateTimeOffset now)
    {
        if (!CanCommit || !IsLiveMember(targetId))
        {
            return new(IsCommitted: false);
        }

        SetLeader(targetId, now);
        ApplyDueEvents(now);
        return new(IsCommitted: true);
    }

    /// <summary>
    /// Writes or deletes a vector. Fails if there is no leader, if no majority can confirm the write, or if the group
    /// is sealed. Up to <paramref name="batchSize"/> consecutive writes share a log entry.
    /// </summary>
    public bool TryWrite(VectorWrite entry, int batchSize = 1)
    {
        if (!CanCommit || IsSealed)
        {
            return false;
        }

        directWriteCount++;
        Append(entry, batchSize);
        return true;
    }

    private string? FindMemberConflict(ulong workerId, string address)
    {
        if (formerMemberIds.Contains(workerId))
        {
            return $"shard {shardId} was asked to re-add its former member {workerId} at {address}";
        }

        var isAddressTaken = Members.Any(member => member.Key != workerId && member.Value == address);
        if (isAddressTaken)
        {
            return $"shard {shardId} was asked to add member {workerId} at {address}, which another member uses";
        }

        return null;
    }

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

    // Explains why the driver should not have requested a removal; null if the removal was safe. The worker has
    // already left the members.
    private string? FindRemovalProblem(ulong workerId, DateTimeOffset requestedAt)
    {
        var remainingComplete = memberIds.Count(member => WasPresumedComplete(member, requestedAt));

        // A live, complete replica may be removed only if enough others remain. The driver is not to blame if the
        // replica came back only after the request.
        var removesCompleteCopy = IsLiveWithoutGaps(workerId) && replicas[workerId].StartedAt <= requestedAt;
        if (removesCompleteCopy && remainingComplete < redundancyFloor.MinCompleteReplicas)
        {
            var remaining = Plural.Of(remainingComplete, "complete replica");
            return $"shard {shardId} lost its replica on worker {workerId} "
                + $"and has only {remaining} left instead of {redundancyFloor.MinCompleteReplicas}";
        }

        // A stopped replica must stay if the shard is short of copies and the leader's snapshots cannot make a new one.
        // The shard should have as many copies as at first, unless an operator has set a lower replication factor.
        var wantedCount = Math.Min(InitialMembers.Count, redundancyFloor.MaxReplicas);
        if (remainingComplete < wantedCount && IsIrreplaceableCopy(workerId))
        {
            return $"shard {shardId} removed worker {workerId}, whose complete copy cannot be sent to a new member";
        }

        return null;
    }

    private GroupReplica GetOrAddReplica(ulong workerId)
    {
        if (!replicas.TryGetValue(workerId, out var replica))
        {
            replica = new GroupReplica();
            replicas[workerId] = replica;
        }

        return replica;
    }

    private bool IsRunning(ulong workerId) => replicas.GetValueOrDefault(workerId) is { IsRunning: true };

    private bool HasCaughtUp(ulong workerId) => replicas.GetValueOrDefault(workerId) is { HasCaughtUp: true };

    private bool IsLive(ulong workerId) =>
        replicas.GetValueOrDefault(workerId) is { IsRunning: true, HasCaughtUp: true };

    private bool IsLiveMember(ulong workerId) => Members.ContainsKey(workerId) && IsLive(workerId);

    private bool IsLiveWithoutGaps(ulong workerId) => IsLive(workerId) && replicas[workerId].Gaps.IsEmpty;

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
}
