using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>All shard groups of a simulation, in one process. Safe for concurrent callers.</summary>
/// <param name="seed">The same seed elects the same leaders after the same events.</param>
/// <param name="time">The simulation's clock; the system's by default.</param>
/// <param name="timings">How long elections and catching up take. By default they are instant.</param>
internal sealed partial class ShardGroups(ulong seed, TimeProvider? time = null, GroupTimings? timings = null)
{
    private readonly Lock gate = new();
    private readonly TimeProvider time = time ?? TimeProvider.System;
    private readonly GroupTimings timings = timings ?? GroupTimings.Instant;
    private readonly Dictionary<ulong, ShardGroup> groups = [];
    private readonly HashSet<ulong> deleted = [];
    private readonly SortedSet<ulong> cutOffWorkers = [];
    private readonly SortedSet<string> deletedCollections = new(StringComparer.Ordinal);

    /// <summary>
    /// The shards that have lost data: their group has formed, but some of its data is on no member's disk.
    /// </summary>
    public ImmutableArray<ulong> Lost
    {
        get
        {
            lock (gate)
            {
                return [.. groups
                    .Where(group => !deleted.Contains(group.Key) && group.Value is { Formed: true, HasLostData: true, IsRedundant: false })
                    .Select(group => group.Key)
                    .Order()];
            }
        }
    }

    /// <summary>Starts a replica that bootstraps its group together with the other initial members.</summary>
    public StartOutcome Bootstrap(
        ulong shardId, string collection, ulong id, ImmutableSortedDictionary<ulong, string> initialMembers)
    {
        lock (gate)
        {
            if (!initialMembers.ContainsKey(id))
            {
                return StartOutcome.NotAnInitialMember;
            }

            if (!groups.TryGetValue(shardId, out var group))
            {
                groups[shardId] = group = new ShardGroup(shardId, collection, initialMembers, seed, timings);
                if (deletedCollections.Contains(collection))
                {
                    // A worker may first hear of a new shard when its collection is already being deleted.
                    deleted.Add(shardId);
                }
            }

            return group.Initial.SequenceEqual(initialMembers)
                ? group.Bootstrap(id, time.GetUtcNow())
                : StartOutcome.DifferentInitialMembers;
        }
    }

    /// <summary>Starts a replica that has data, or that waits for the leader to add it.</summary>
    public void Start(ulong shardId, ulong id) => With(shardId, (group, now) => group.Start(id, now));

    /// <summary>Sets whether the snapshots that a replica sends contain vectors; by default, they do.</summary>
    public void SendsVectors(ulong shardId, ulong id, bool sendsVectors) => With(shardId, (group, _) => group.SendsVectors(id, sendsVectors));

    /// <summary>Stops a replica.</summary>
    public void Stop(ulong shardId, ulong id) => With(shardId, (group, now) => group.Stop(id, now));

    /// <summary>Records that a replica's data is lost from its disk.</summary>
    public void Lose(ulong shardId, ulong id) => With(shardId, (group, now) => group.Lose(id, now));

    /// <summary>A shard's group; null before its first start.</summary>
    public GroupView? View(ulong shardId) => With<GroupView?>(
        shardId,
        (group, _) => new GroupView(group.Leader, group.Members, group.ConfigChangeId, group.LastIndex));

    /// <summary>The health of a shard's group; null before its first start.</summary>
    public GroupHealth? Health(ulong shardId) => With<GroupHealth?>(shardId, (group, _) => group.Health);

    /// <summary>The leader as known to a replica, or 0.</summary>
    public ulong LeaderSeenBy(ulong shardId, ulong id) => With(shardId, (group, _) => group.LeaderSeenBy(id));

    /// <summary>Records that a driver acknowledged a heartbeat that reported the leaders of these shards.</summary>
    public void RecordLeadersReported(IEnumerable<ulong> shardIds)
    {
        foreach (var id in shardIds)
        {
            With(id, (group, _) => group.LeaderReported = true);
        }
    }

    /// <summary>The last index that a replica has applied; 0 while it catches up.</summary>
    public ulong IndexOf(ulong shardId, ulong id) =>
        With(shardId, (group, _) => group.IndexOf(id));

    /// <summary>The last index on a replica's disk; 0 for a new replica.</summary>
    public ulong IndexOnDisk(ulong shardId, ulong id) => With(shardId, (group, _) => group.IndexOnDisk(id));

    /// <summary>Whether a worker's copy of a shard is still needed: its group has formed, and the worker is a member.</summary>
    public bool IsNeeded(ulong shardId, ulong id) =>
        With(shardId, (group, _) => group.Formed && group.Members.ContainsKey(id) && !group.IsRedundant && !deleted.Contains(shardId));

    /// <summary>
    /// Records that a collection is being deleted, so its data is no longer needed. This applies to the given shards
    /// and to all existing groups of the collection.
    /// </summary>
    public void RecordShardsDeleted(string collection, IEnumerable<ulong> shards)
    {
        lock (gate)
        {
            deletedCollections.Add(collection);
            deleted.UnionWith(shards);
            deleted.UnionWith(groups.Where(group => group.Value.Collection == collection).Select(group => group.Key));
        }
    }

    /// <summary>
    /// Announces that a collection is about to be created. The data of its new groups must not be lost.
    /// </summary>
    public void AnnounceCreation(string collection)
    {
        lock (gate)
        {
            deletedCollections.Remove(collection);
        }
    }

    /// <summary>
    /// Records that a collection exists, possibly under the name of a deleted collection. The data of its new groups
    /// must not be lost, but the retired shards may be deleted.
    /// </summary>
    public void CollectionExists(string collection, IEnumerable<ulong> retired)
    {
        lock (gate)
        {
            deletedCollections.Remove(collection);
            deleted.UnionWith(retired);
        }
    }

    /// <summary>
    /// Marks a worker as cut off from the driver, or clears the mark. The driver is not blamed for removing such a
    /// worker's replicas, because the driver cannot know that those replicas are alive.
    /// </summary>
    public void SetCutOff(ulong id, bool isCutOff)
    {
        lock (gate)
        {
            _ = isCutOff ? cutOffWorkers.Add(id) : cutOffWorkers.Remove(id);
        }
    }

    /// <summary>Records when any worker first saw the given shard epoch in an assignment list.</summary>
    public void RecordEpochSeen(ulong shardId, ulong epoch) => With(shardId, (group, now) => group.RecordEpochSeen(epoch, now));

    /// <summary>
    /// Adds a member through the leader. The epoch identifies the assignment list that requested the change; 0 for a
    /// request made just now.
    /// </summary>
    public GroupChange TryAdd(ulong shardId, ulong leader, ulong id, string address, ulong epoch = 0) =>
        AsLeader(shardId, leader, (group, now) => group.TryAdd(id, address, epoch, now));

    /// <summary>
    /// Removes a member through the leader. The epoch identifies the assignment list that requested the change; 0 for a
    /// request made just now.
    /// </summary>
    public GroupChange TryRemove(ulong shardId, ulong leader, ulong id, ulong epoch = 0) =>
        AsLeader(shardId, leader, (group, now) =>
        {
            var change = group.TryRemove(id, epoch, now);
            return cutOffWorkers.Contains(id) ? new GroupChange(change.Done) : change;
        });

    /// <summary>Lets the leader transfer leadership.</summary>
    public GroupChange TryTransfer(ulong shardId, ulong leader, ulong to) =>
        AsLeader(shardId, leader, (group, now) => group.TryTransfer(to, now));

    /// <summary>Makes a worker's leader replicas hang, or resumes all its replicas.</summary>
    public void Hang(ulong id, bool hangs)
    {
        ulong[] all;
        lock (gate)
        {
            all = [.. groups.Keys.Order()];
        }

        foreach (var shardId in all)
        {
            With(shardId, (group, _) => group.Hang(id, hangs));
        }
    }

    /// <summary>Whether a replica hangs.</summary>
    public bool IsHanging(ulong shardId, ulong id) => With(shardId, (group, _) => group.IsHanging(id));

    /// <summary>Sets the groups whose keys a new group takes over.</summary>
    public void SetOrigins(ulong shardId, ImmutableArray<ulong> origins, KeyRange range)
    {
        lock (gate)
        {
            if (groups.TryGetValue(shardId, out var group) && origins.All(groups.ContainsKey))
            {
                group.SetOrigins([.. origins.Select(id => groups[id])], range);
            }
        }
    }

    /// <summary>
    /// Seals or reopens a group through its leader. Has no effect unless the epoch is newer than the current seal's
    /// epoch.
    /// </summary>
    public void Seal(ulong shardId, ulong leader, ulong epoch, bool isSealed) => With(shardId, (group, _) =>
        group.Leader == leader && epoch > group.SealedEpoch && (isSealed || group.SealedEpoch != 0) && group.TrySeal(isSealed ? epoch : 0));

    /// <summary>Whether a group has caught up with an origin, and the epoch at which the origin was sealed.</summary>
    public (bool Following, ulong SealedEpoch) Following(ulong shardId, ulong originId) => With(shardId, (group, now) =>
    {
        if (!groups.TryGetValue(originId, out var origin))
        {
            return default;
        }

        origin.Settle(now);
        var follows = group.Follows(origin, now);
        return (follows, follows ? origin.SealedEpoch : 0);
    });

    /// <summary>Records that a worker deleted its replica because the shard was no longer assigned to it.</summary>
    public void Dropped(ulong shardId, ulong id) => With(shardId, (group, _) => group.Dropped(id));

    private GroupChange AsLeader(ulong shardId, ulong leader, Func<ShardGroup, DateTimeOffset, GroupChange> change) =>
        With(shardId, (group, now) => group.Leader == leader && !group.IsHanging(leader) ? change(group, now) : new GroupChange(false));

    private void With(ulong shardId, Action<ShardGroup, DateTimeOffset> act) => With(shardId, (group, now) =>
    {
        act(group, now);
        return true;
    });

    private T? With<T>(ulong shardId, Func<ShardGroup, DateTimeOffset, T> ask)
    {
        lock (gate)
        {
            if (!groups.TryGetValue(shardId, out var group))
            {
                return default;
            }

            var now = time.GetUtcNow();
            group.Settle(now);
            return ask(group, now);
        }
    }
}
