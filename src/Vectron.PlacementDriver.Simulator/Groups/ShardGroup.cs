using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Models the parts of a shard's Raft group that matter to the driver: the members, which of them are running and have
/// the data, and the leader. Events that are due are applied before each access, and the seed decides who wins an
/// election. Not thread-safe; <see cref="ShardGroups"/> adds the locking.
/// </summary>
internal sealed partial class ShardGroup(
    ulong shardId, string collection, ImmutableSortedDictionary<ulong, string> initial, ulong seed, GroupTimings timings)
{
    // Long enough for a driver to have noticed that a member is down.
    private static readonly TimeSpan FailureDetectionTime = TimeSpan.FromSeconds(90);

    private readonly Dictionary<ulong, GroupReplica> replicas = [];
    private readonly SortedSet<ulong> formerIds = [];
    private readonly GroupFloor floor = new();
    private readonly SortedDictionary<ulong, DateTimeOffset> epochFirstSeenAt = [];
    private ulong[] memberIds = [.. initial.Keys]; // Much faster to iterate than Members.
    private DateTimeOffset? electionEnds;
    private DateTimeOffset nextDue;
    private ulong term;

    /// <summary>The group's initial members. A replica that bootstraps with a different set is refused.</summary>
    public ImmutableSortedDictionary<ulong, string> Initial { get; } = initial;

    /// <summary>The collection that the shard belongs to.</summary>
    public string Collection { get; } = collection;

    /// <summary>Raft address by worker id.</summary>
    public ImmutableSortedDictionary<ulong, string> Members
    {
        get;
        private set => (field, memberIds) = (value, [.. value.Keys]);
    } = initial;

    /// <summary>Grows with each membership change. Starts at the number of initial members.</summary>
    public ulong ConfigChangeId { get; private set; } = (ulong)initial.Count;

    /// <summary>The leader's worker id, or 0 if there is none.</summary>
    public ulong Leader { get; private set; }

    /// <summary>The number of writes so far.</summary>
    public ulong LastIndex { get; private set; }

    /// <summary>Whether a majority of the initial members has started. From then on the group can hold data.</summary>
    public bool Formed { get; private set; }

    /// <summary>
    /// Whether the driver has acknowledged a heartbeat that reported the leader. From then on, the driver must not tell
    /// any worker to bootstrap this group.
    /// </summary>
    public bool LeaderReported { get; set; }

    /// <summary>The group's actual health.</summary>
    public GroupHealth Health => new(
        Leader,
        Members.Count,
        memberIds.Count(IsLive),
        memberIds.Count(id => replicas.GetValueOrDefault(id) is { Complete: true }));

    // A member that is still catching up votes, but does not yet confirm writes.
    private bool HasQuorum => memberIds.Count(IsRunning) > Members.Count / 2;

    private bool CanCommit => Leader != 0 && memberIds.Count(IsLive) > Members.Count / 2;

    /// <summary>
    /// Bootstraps an initial member. If the group already has data, the member catches up from the others.
    /// </summary>
    /// <remarks>
    /// A second bootstrap is an error only after a leader was reported. Before that, the driver cannot tell a lost disk
    /// from a restart.
    /// </remarks>
    public StartOutcome Bootstrap(ulong id, DateTimeOffset now)
    {
        var replica = ReplicaOf(id);
        if (LeaderReported && replica.WasComplete)
        {
            return StartOutcome.AlreadyBootstrapped;
        }

        replica.Complete |= LastIndex == 0;
        Start(id, now);
        return StartOutcome.Running;
    }

    /// <summary>Starts a replica, as a member or waiting to become one.</summary>
    public void Start(ulong id, DateTimeOffset now)
    {
        var replica = ReplicaOf(id);
        if (!replica.Running)
        {
            replica.Running = true;
            replica.StartedAt = now;
            SettleNow(now);
        }
    }

    public void Stop(ulong id, DateTimeOffset now)
    {
        if (replicas.GetValueOrDefault(id) is not { Running: true } replica)
        {
            return;
        }

        Settle(now);
        replica.Running = false;
        replica.Applied = AppliedBy(replica);
        replica.IsInSync = false;
        replica.HungAt = null;
        replica.StoppedAt = now;
        replica.LeaderSeen = 0;
        replica.CompleteAt = null;
        floor.Fault(memberIds.Count(IsWhole));
        SettleNow(now);
    }

    /// <summary>Records that a replica's disk is lost.</summary>
    public void Lose(ulong id, DateTimeOffset now)
    {
        if (replicas.GetValueOrDefault(id) is { } replica)
        {
            replica.Complete = false;
            replica.IsInSync = false;
            (replica.Applied, replica.LogStart, replica.Gaps) = (0, 0, []);
            floor.Fault(memberIds.Count(IsWhole));
            SettleNow(now);
        }
    }

    /// <summary>The leader as known to a replica, or 0.</summary>
    public ulong LeaderSeenBy(ulong id) => replicas.GetValueOrDefault(id)?.LeaderSeen ?? 0;

    /// <summary>Records when any worker first saw the given epoch in an assignment list.</summary>
    public void RecordEpochSeen(ulong epoch, DateTimeOffset now) => epochFirstSeenAt.TryAdd(epoch, now);

    /// <summary>
    /// Adds a voter. Fails if there is no quorum, if the id belongs to a former member, or if another member has the
    /// address.
    /// </summary>
    /// <param name="id">Worker id.</param>
    /// <param name="address">The worker's Raft address.</param>
    /// <param name="epoch">
    /// The epoch of the assignment list that requests the change, or 0 for a request made now. The request is checked
    /// against the state that the group had when a worker first saw that epoch, because the driver could not know
    /// about later events.
    /// </param>
    /// <param name="now">The current time.</param>
    public GroupChange TryAdd(ulong id, string address, ulong epoch, DateTimeOffset now)
    {
        if (formerIds.Contains(id))
        {
            return new(false, $"shard {shardId} was asked to re-add its former member {id} at {address}");
        }

        if (Members.Any(member => member.Key != id && member.Value == address))
        {
            return new(false, $"shard {shardId} was asked to add member {id} at {address}, which another member uses");
        }

        if (!CanCommit || Members.ContainsKey(id))
        {
            return new(false);
        }

        var requestedAt = epochFirstSeenAt.GetValueOrDefault(epoch, now);
        var downMember = memberIds.FirstOrDefault(member => WasKnownDown(member, requestedAt));
        Members = Members.Add(id, address);
        Changed(now);
        return new(true, downMember == 0 ? null : $"shard {shardId} added member {id} while member {downMember} was down");
    }

    /// <summary>Removes a voter permanently. Refused without a quorum.</summary>
    /// <param name="id">Worker id.</param>
    /// <param name="epoch">See <see cref="TryAdd"/>.</param>
    /// <param name="now">The current time.</param>
    public GroupChange TryRemove(ulong id, ulong epoch, DateTimeOffset now)
    {
        if (!CanCommit || !Members.ContainsKey(id))
        {
            return new(false);
        }

        var requestedAt = epochFirstSeenAt.GetValueOrDefault(epoch, now);
        var wasComplete = IsWhole(id) && replicas[id].StartedAt <= requestedAt;
        formerIds.Add(id);
        Members = Members.Remove(id);
        var completeLeft = memberIds.Count(member => CountedAsComplete(member, requestedAt));
        var problem = wasComplete && completeLeft < floor.Whole
            ? $"shard {shardId} lost its replica {id} and has only {completeLeft} complete replicas left instead of {floor.Whole}"
            : completeLeft < Initial.Count && IsIrreplaceableCopy(id) ? $"shard {shardId} removed worker {id}, whose complete copy cannot be sent to a new member" : null;
        floor.Fault(memberIds.Count(IsWhole));
        Changed(now);
        return new(true, problem);
    }

    /// <summary>Transfers leadership to a running member that has all data.</summary>
    public GroupChange TryTransfer(ulong to, DateTimeOffset now)
    {
        if (!CanCommit || !Members.ContainsKey(to) || !IsLive(to))
        {
            return new(false);
        }

        Lead(to, now);
        Settle(now);
        return new(true);
    }

    /// <summary>
    /// Writes or deletes a vector. Fails if there is no leader, if no majority can confirm the write, or if the group
    /// is sealed.
    /// </summary>
    public bool TryWrite(VectorWrite entry)
    {
        if (!CanCommit || SealedEpoch != 0)
        {
            return false;
        }

        ownWrites++;
        Append(entry);
        return true;
    }

    private GroupReplica ReplicaOf(ulong id) =>
        replicas.TryGetValue(id, out var replica) ? replica : replicas[id] = new GroupReplica();

    private bool IsRunning(ulong id) => replicas.GetValueOrDefault(id) is { Running: true };

    private bool IsLive(ulong id) => replicas.GetValueOrDefault(id) is { Running: true, Complete: true };

    // Whether a replica is live and has no gaps from snapshots without vectors.
    private bool IsWhole(ulong id) => IsLive(id) && replicas[id].Gaps.IsEmpty;

    // Whether the driver could assume at the time of its request that a replica was complete. This includes a replica
    // that had only just stopped, and a replica that lost its disk after the request.
    private bool CountedAsComplete(ulong id, DateTimeOffset requestedAt) => replicas.GetValueOrDefault(id) is { } replica
        && (replica.Running
            ? IsWhole(id) || (replica.WasComplete && replica.StartedAt > requestedAt)
            : replica.WasComplete && requestedAt - replica.StoppedAt <= FailureDetectionTime);

    private bool WasKnownDown(ulong id, DateTimeOffset requestedAt) =>
        !replicas.TryGetValue(id, out var replica) || (!replica.Running && requestedAt - replica.StoppedAt > FailureDetectionTime);
}
