using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Models the parts of a shard's Raft group that matter to the driver: the members, which of them are running and have
/// the data, and the leader. The random seed decides who wins an election.
/// </summary>
/// <remarks>
/// <para>
/// A new replica has an empty disk until it gets its <em>first copy</em> of the group's data. Here a replica is
/// <em>live</em> if it runs, has that copy and is not installing a snapshot. This file has the membership. The class's
/// other files have the log, the data, installs, reshapes, timers and safety checks.
/// </para>
/// <para>
/// Not thread-safe. <see cref="ShardGroups"/> takes a lock, and calls <see cref="ApplyDueEvents"/> to let time pass.
/// </para>
/// </remarks>
internal sealed partial class ShardGroup(
    ulong shardId, string collection, ImmutableSortedDictionary<ulong, string> initialMembers, ulong seed, GroupTimings timings)
{
    private const ulong NoLeader = 0;

    private readonly Dictionary<ulong, GroupReplica> replicas = [];
    private readonly SortedSet<ulong> formerMemberIds = [];

    // The keys of Members in ascending order, which its setter keeps up to date. An array is much faster to iterate.
    private ulong[] memberIds = [.. initialMembers.Keys];

    /// <summary>The group's initial members. A replica that bootstraps with a different set is refused.</summary>
    public ImmutableSortedDictionary<ulong, string> InitialMembers { get; } = initialMembers;

    /// <summary>The collection that the shard belongs to.</summary>
    public string Collection { get; } = collection;

    /// <summary>The members' Raft addresses, by node id.</summary>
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

    /// <summary>The leader's node id, or 0 if there is none.</summary>
    public ulong Leader { get; private set; }

    /// <summary>Whether a majority of the initial members has started. From then on the group can hold data.</summary>
    public bool HasFormed { get; private set; }

    /// <summary>
    /// Whether the driver has acknowledged a heartbeat that reported the leader. From then on, the driver must not tell
    /// any worker to bootstrap this group.
    /// </summary>
    public bool WasLeaderReported { get; set; }

    /// <summary>
    /// Whether the driver's state has gone back in time. No heartbeat lists former members, so the driver may then ask
    /// for one. The group still refuses it, but the request is no mistake.
    /// </summary>
    public bool MayDriverForgetFormerMembers { get; set; }

    /// <summary>The group's actual health.</summary>
    public GroupHealth Health => new(
        Leader,
        MemberCount: Members.Count,
        LiveCount: memberIds.Count(IsLive),
        CaughtUpCount: memberIds.Count(HasFirstCopy));

    private bool HasLeader => Leader != NoLeader;

    private int Majority => ((Members.Count - Learners.Count) / 2) + 1;

    // Every running voter counts, even before it has its first copy.
    private bool HasQuorum => VoterIds.Count(IsRunning) >= Majority;

    /// <summary>Whether the group has a leader, and a majority of members to confirm an entry.</summary>
    public bool CanCommit => HasLeader && VoterIds.Count(CanConfirmEntry) >= Majority;

    /// <summary>
    /// Bootstraps an initial member. If the group already has data, the member copies it from the others.
    /// </summary>
    public StartOutcome Bootstrap(ulong nodeId, DateTimeOffset now)
    {
        var replica = GetOrAddReplica(nodeId);

        // A second bootstrap is an error only after a leader was reported. Before that, the driver cannot tell a lost
        // disk from a restart.
        var isSecondBootstrap = replica.HasEverHadCopy;
        if (WasLeaderReported && isSecondBootstrap)
        {
            return StartOutcome.AlreadyBootstrapped;
        }

        var isUnwritten = LastWriteIndex == 0;
        if (isUnwritten)
        {
            // There is nothing to copy.
            replica.HasFirstCopy = true;
        }

        Start(nodeId, now);
        return StartOutcome.Running;
    }

    /// <summary>Starts a replica. The replica is either a member already or waits to become one.</summary>
    public void Start(ulong nodeId, DateTimeOffset now)
    {
        var replica = GetOrAddReplica(nodeId);
        if (!replica.IsRunning)
        {
            replica.IsRunning = true;
            replica.StartedAt = now;
            Reevaluate(now);
        }
    }

    /// <summary>Stops a replica, and remembers how far it has followed the log.</summary>
    public void Stop(ulong nodeId, DateTimeOffset now)
    {
        if (replicas.GetValueOrDefault(nodeId) is not { IsRunning: true } replica)
        {
            return;
        }

        ApplyDueEvents(now);
        if (replica.Install is { } install)
        {
            // The snapshot is already on the disk, so the replica will start from it.
            FinishInstall(replica, install);
        }

        if (replica.FollowsLog)
        {
            // While a replica follows the log, its progress is the group's. From now on it needs its own.
            replica.AppliedWritesAtStop = WriteCount;
            replica.RaftLogEndAtStop = lastRaftIndex;
        }

        replica.IsRunning = false;
        replica.FollowsLog = false;
        replica.HungAtIndex = null;
        replica.StoppedAt = now;
        replica.KnownLeaderId = NoLeader;
        replica.FirstCopyEndsAt = null;
        redundancyFloor.RecordReplicaLoss(CompleteReplicaCount);
        Reevaluate(now);
    }

    /// <summary>Records that a replica's disk is lost.</summary>
    public void LoseDisk(ulong nodeId, DateTimeOffset now)
    {
        if (replicas.GetValueOrDefault(nodeId) is { } replica)
        {
            replica.HasFirstCopy = false;
            replica.Install = null;
            replica.FollowsLog = false;
            replica.AppliedWritesAtStop = 0;
            replica.RaftLogStart = 0;
            replica.RaftLogEndAtStop = 0;
            replica.ReplaceStore(gaps: []);
            replica.StaleIndex = null;
            redundancyFloor.RecordReplicaLoss(CompleteReplicaCount);
            Reevaluate(now);
        }
    }

    /// <summary>The leader as known to a replica, or 0.</summary>
    public ulong GetLeaderKnownTo(ulong nodeId) => replicas.GetValueOrDefault(nodeId)?.KnownLeaderId ?? NoLeader;

    /// <summary>
    /// Adds a voter. Fails if the group cannot commit, if the id belongs to a former member, or if another member has
    /// the address. Like a real group, this group commits even an unsafe change. The result then names the driver's
    /// mistake as its <see cref="GroupChangeResult.Problem"/>.
    /// </summary>
    /// <param name="nodeId">The member's node id.</param>
    /// <param name="address">The worker's Raft address.</param>
    /// <param name="epoch">The epoch of the assignment list that requests the change; 0 for none.</param>
    /// <param name="now">The current time.</param>
    public GroupChangeResult TryAddMember(ulong nodeId, string address, ulong epoch, DateTimeOffset now) =>
        TryAdd(nodeId, address, epoch, isLearner: false, now);

    private GroupChangeResult TryAdd(ulong nodeId, string address, ulong epoch, bool isLearner, DateTimeOffset now)
    {
        if (MayDriverForgetFormerMembers && formerMemberIds.Contains(nodeId))
        {
            return new(IsCommitted: false, IsRejected: true);
        }

        if (FindMemberConflict(nodeId, address) is { } conflict)
        {
            return new(IsCommitted: false, conflict);
        }

        if (!CanCommit || Members.ContainsKey(nodeId))
        {
            return new(IsCommitted: false);
        }

        var requestedAt = GetRequestTime(epoch, now);
        var problem = RecordRole(nodeId, isLearner) ?? FindAdditionProblem(nodeId, isLearner, requestedAt);
        Members = Members.Add(nodeId, address);
        OnMembershipChanged(now);
        return new(IsCommitted: true, problem, IsReturn: HasWorkerLeftBefore(nodeId));
    }

    /// <summary>Removes a voter permanently, even if that is unsafe. Fails if the group cannot commit.</summary>
    /// <param name="nodeId">The member's node id.</param>
    /// <param name="epoch">The epoch of the assignment list that requests the change; 0 for none.</param>
    /// <param name="now">The current time.</param>
    public GroupChangeResult TryRemoveMember(ulong nodeId, ulong epoch, DateTimeOffset now)
    {
        if (!CanCommit || !Members.ContainsKey(nodeId))
        {
            return new(IsCommitted: false);
        }

        var requestedAt = GetRequestTime(epoch, now);
        formerMemberIds.Add(nodeId);
        replicas.GetValueOrDefault(nodeId)?.IndexAtRemoval = GetAppliedIndex(nodeId);
        Members = Members.Remove(nodeId);
        var wasLearner = Learners.Contains(nodeId);
        Learners = Learners.Remove(nodeId);

        // Check the removal first, because recording the loss lowers the number of replicas that the driver must keep.
        // The floor counts voters. A stopped learner may still have the only copy that is left.
        var problem = wasLearner && IsRunning(nodeId) ? null : FindRemovalProblem(nodeId, requestedAt);
        redundancyFloor.RecordReplicaLoss(CompleteReplicaCount);
        OnMembershipChanged(now);
        return new(IsCommitted: true, problem);
    }

    /// <summary>Elects another live member if the given one leads, as happens when its worker pauses briefly.</summary>
    public void ElectAnotherLeader(ulong nodeId, DateTimeOffset now)
    {
        if (Leader != nodeId)
        {
            return;
        }

        var candidates = Array.FindAll(VoterIds, id => id != nodeId && IsLive(id));
        if (candidates.Length == 0)
        {
            return;
        }

        // The next higher id wins. After the highest id, the lowest id follows.
        var winnerId = candidates.FirstOrDefault(id => id > nodeId, defaultValue: candidates[0]);
        TryTransferLeadership(winnerId, now);
    }

    /// <summary>Transfers leadership to a live member.</summary>
    public GroupChangeResult TryTransferLeadership(ulong targetId, DateTimeOffset now)
    {
        if (!CanCommit || !IsLiveMember(targetId) || Learners.Contains(targetId))
        {
            return new(IsCommitted: false);
        }

        SetLeader(targetId, now);
        ApplyDueEvents(now);
        return new(IsCommitted: true);
    }

    private string? FindMemberConflict(ulong nodeId, string address)
    {
        if (formerMemberIds.Contains(nodeId))
        {
            return $"shard {shardId} was asked to re-add its former member {nodeId} at {address}";
        }

        var isAddressTaken = Members.Any(member => member.Key != nodeId && member.Value == address);
        if (isAddressTaken)
        {
            return $"shard {shardId} was asked to add member {nodeId} at {address}, which another member uses";
        }

        return null;
    }

    private GroupReplica GetOrAddReplica(ulong nodeId)
    {
        if (!replicas.TryGetValue(nodeId, out var replica))
        {
            replica = new GroupReplica();
            replicas[nodeId] = replica;
        }

        return replica;
    }

    private bool IsRunning(ulong nodeId) => replicas.GetValueOrDefault(nodeId) is { IsRunning: true };

    private bool HasFirstCopy(ulong nodeId) => replicas.GetValueOrDefault(nodeId) is { HasFirstCopy: true };

    private bool IsLive(ulong nodeId) =>
        replicas.GetValueOrDefault(nodeId) is { IsRunning: true, HasFirstCopy: true, Install: null };

    private bool IsLiveMember(ulong nodeId) => Members.ContainsKey(nodeId) && IsLive(nodeId);
}
