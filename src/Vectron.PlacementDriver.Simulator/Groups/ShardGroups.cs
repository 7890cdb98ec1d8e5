using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>All shard groups of a simulation, in one process. Safe for concurrent callers.</summary>
/// <remarks>
/// Most methods use <c>WithGroup</c>, which takes the lock and applies the group's due events. If the shard has no
/// group yet, they do nothing and return false, 0 or null.
/// </remarks>
/// <param name="seed">The random seed. With the same seed and the same events, the same leaders are elected.</param>
/// <param name="time">The simulation's clock; the system clock by default.</param>
/// <param name="timings">How long elections and catching up take. By default they are instant.</param>
internal sealed partial class ShardGroups(ulong seed, TimeProvider? time = null, GroupTimings? timings = null)
{
    private readonly Lock gate = new();
    private readonly TimeProvider time = time ?? TimeProvider.System;
    private readonly GroupTimings timings = timings ?? GroupTimings.Instant;
    private readonly Dictionary<ulong, ShardGroup> groups = [];
    private readonly HashSet<ulong> deletedShardIds = [];
    private readonly SortedSet<ulong> cutOffWorkers = [];
    private readonly SortedSet<string> deletedCollections = new(StringComparer.Ordinal);

    /// <summary>
    /// The shards that have lost data: their group has formed, but some of its data is not on any member's disk.
    /// Deleted shards are left out. So are redundant groups, whose data a split or merge keeps in other groups.
    /// </summary>
    public ImmutableArray<ulong> ShardsWithDataLoss
    {
        get
        {
            lock (gate)
            {
                return [.. groups.Keys.Where(HasLostNeededData).Order()];
            }
        }
    }

    /// <summary>Starts a replica that bootstraps its group together with the other initial members.</summary>
    public StartOutcome Bootstrap(
        ulong shardId, string collection, ulong workerId, ImmutableSortedDictionary<ulong, string> initialMembers)
    {
        lock (gate)
        {
            if (!initialMembers.ContainsKey(workerId))
            {
                return StartOutcome.NotAnInitialMember;
            }

            var group = GetOrAddGroup(shardId, collection, initialMembers);
            if (!group.InitialMembers.SequenceEqual(initialMembers))
            {
                return StartOutcome.DifferentInitialMembers;
            }

            return group.Bootstrap(workerId, time.GetUtcNow());
        }
    }

    /// <summary>Starts a replica that has data, or that waits for the leader to add it.</summary>
    public void Start(ulong shardId, ulong workerId) => WithGroup(shardId, (group, now) => group.Start(workerId, now));

    /// <summary>Sets whether the snapshots that a replica sends contain vectors; by default, they do.</summary>
    public void SetSendsVectors(ulong shardId, ulong workerId, bool sendsVectors) =>
        WithGroup(shardId, (group, _) => group.SetSendsVectors(workerId, sendsVectors));

    /// <summary>Stops a replica.</summary>
    public void Stop(ulong shardId, ulong workerId) => WithGroup(shardId, (group, now) => group.Stop(workerId, now));

    /// <summary>Records that a replica's data is lost from its disk.</summary>
    public void LoseDisk(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, now) => group.LoseDisk(workerId, now));

    /// <summary>A shard's group; null before its first start.</summary>
    public GroupView? GetView(ulong shardId) => WithGroup<GroupView?>(
        shardId,
        (group, _) => new GroupView(group.Leader, group.Members, group.ConfigChangeId, group.LastWriteIndex));

    /// <summary>The health of a shard's group; null before its first start.</summary>
    public GroupHealth? GetHealth(ulong shardId) => WithGroup<GroupHealth?>(shardId, (group, _) => group.Health);

    /// <summary>The leader as known to a replica, or 0.</summary>
    public ulong GetLeaderKnownTo(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.GetLeaderKnownTo(workerId));

    /// <summary>Records that a driver acknowledged a heartbeat that reported the leaders of these shards.</summary>
    public void RecordLeadersReported(IEnumerable<ulong> shardIds)
    {
        foreach (var shardId in shardIds)
        {
            WithGroup(shardId, (group, _) => group.WasLeaderReported = true);
        }
    }

    /// <summary>The last index that a replica has applied; 0 while it catches up.</summary>
    public ulong GetAppliedIndex(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.GetAppliedIndex(workerId));

    /// <summary>The last index on a replica's disk; 0 for a new replica.</summary>
    public ulong GetIndexOnDisk(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.GetIndexOnDisk(workerId));

    /// <summary>Whether a worker's copy of a shard is still needed.</summary>
    public bool IsNeeded(ulong shardId, ulong workerId) => WithGroup(shardId, (group, _) =>
    {
        var isMemberOfFormedGroup = group.HasFormed && group.Members.ContainsKey(workerId);
        if (!isMemberOfFormedGroup)
        {
            return false;
        }

        var isDataObsolete = group.IsRedundant || deletedShardIds.Contains(shardId);
        return !isDataObsolete;
    });

    /// <summary>
    /// Records that a collection is being deleted, so its data is no longer needed. This applies to the given shards
    /// and to all existing groups of the collection.
    /// </summary>
    public void RecordShardsDeleted(string collection, IEnumerable<ulong> shards)
    {
        lock (gate)
        {
            deletedCollections.Add(collection);
            deletedShardIds.UnionWith(shards);
            foreach (var (shardId, group) in groups)
            {
                if (group.Collection == collection)
                {
                    deletedShardIds.Add(shardId);
                }
            }
        }
    }

    /// <summary>
    /// Announces that a collection is about to be created. The data of its new groups counts as needed, even if a
    /// collection with the same name was deleted earlier.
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
    /// counts as needed, but the given shards of the deleted collection are no longer needed.
    /// </summary>
    public void RecordCollectionExists(string collection, IEnumerable<ulong> formerShardIds)
    {
        lock (gate)
        {
            deletedCollections.Remove(collection);
            deletedShardIds.UnionWith(formerShardIds);
        }
    }

    /// <summary>
    /// Marks a worker as cut off from the driver, or clears the mark. The driver is not blamed for removing such a
    /// worker's replicas, because the driver cannot know that those replicas are alive.
    /// </summary>
    public void SetCutOff(ulong workerId, bool isCutOff)
    {
        lock (gate)
        {
            if (isCutOff)
            {
                cutOffWorkers.Add(workerId);
            }
            else
            {
                cutOffWorkers.Remove(workerId);
            }
        }
    }

    /// <summary>Records when the given shard epoch first appeared in any worker's assignment list.</summary>
    public void RecordEpochSeen(ulong shardId, ulong epoch) =>
        WithGroup(shardId, (group, now) => group.RecordEpochSeen(epoch, now));

    /// <summary>
    /// Adds a member through the leader. The epoch is the shard epoch in the assignment that requested the change. The
    /// driver is not blamed for what happened after a worker first saw that epoch. Pass 0 to judge it by the present.
    /// </summary>
    public GroupChangeResult TryAddMember(ulong shardId, ulong leader, ulong workerId, string address, ulong epoch = 0) =>
        RunOnLeader(shardId, leader, (group, now) => group.TryAddMember(workerId, address, epoch, now));

    /// <summary>
    /// Removes a member through the leader. The epoch has the same meaning as in <see cref="TryAddMember"/>.
    /// </summary>
    public GroupChangeResult TryRemoveMember(ulong shardId, ulong leader, ulong workerId, ulong epoch = 0) =>
        RunOnLeader(shardId, leader, (group, now) =>
        {
            var change = group.TryRemoveMember(workerId, epoch, now);
            if (cutOffWorkers.Contains(workerId))
            {
                // The driver is not to blame, because it cannot know that the worker is alive.
                return change with { Problem = null };
            }

            return change;
        });

    /// <summary>Transfers leadership from the current leader to another member.</summary>
    public GroupChangeResult TryTransferLeadership(ulong shardId, ulong leader, ulong targetId) =>
        RunOnLeader(shardId, leader, (group, now) => group.TryTransferLeadership(targetId, now));

    /// <summary>Causes a worker's leader replicas to hang, or resumes all of the worker's replicas.</summary>
    public void SetHanging(ulong workerId, bool isHanging)
    {
        ulong[] shardIds;
        lock (gate)
        {
            shardIds = [.. groups.Keys.Order()];
        }

        foreach (var shardId in shardIds)
        {
            WithGroup(shardId, (group, _) => group.SetHanging(workerId, isHanging));
        }
    }

    /// <summary>Whether a replica hangs.</summary>
    public bool IsHanging(ulong shardId, ulong workerId) => WithGroup(shardId, (group, _) => group.IsHanging(workerId));

    /// <summary>Sets a new group's origins: the groups from which it takes over its key range.</summary>
    public void SetOrigins(ulong shardId, ImmutableArray<ulong> origins, KeyRange range)
    {
        lock (gate)
        {
            if (!groups.TryGetValue(shardId, out var group))
            {
                return;
            }

            if (origins.All(groups.ContainsKey))
            {
                group.SetOrigins([.. origins.Select(id => groups[id])], range);
            }
        }
    }

    /// <summary>
    /// Seals or reopens a group through its leader. Has no effect unless the epoch is newer than the current seal's
    /// epoch.
    /// </summary>
    public void SetSealed(ulong shardId, ulong leader, ulong epoch, bool isSealed) => WithGroup(shardId, (group, _) =>
    {
        if (group.Leader != leader || epoch <= group.SealedEpoch)
        {
            return;
        }

        if (isSealed)
        {
            group.Seal(epoch);
        }
        else
        {
            group.Unseal();
        }
    });

    /// <summary>
    /// Copies an origin's new entries to a group. Returns whether the group has caught up and, if so, the epoch at
    /// which the origin was sealed.
    /// </summary>
    public (bool IsCaughtUp, ulong SealedEpoch) CatchUpWithOrigin(ulong shardId, ulong originId) =>
        WithGroup(shardId, (group, now) =>
        {
            var notCaughtUp = (IsCaughtUp: false, SealedEpoch: 0UL);
            if (!groups.TryGetValue(originId, out var origin))
            {
                return notCaughtUp;
            }

            origin.ApplyDueEvents(now);
            if (!group.TryCatchUpWithOrigin(origin, now))
            {
                return notCaughtUp;
            }

            return (IsCaughtUp: true, origin.SealedEpoch);
        });

    /// <summary>Records that a worker deleted its replica because the shard was no longer assigned to it.</summary>
    public void RecordReplicaDeleted(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.RecordReplicaDeleted(workerId));

    private bool HasLostNeededData(ulong shardId)
    {
        if (deletedShardIds.Contains(shardId))
        {
            return false;
        }

        return groups[shardId] is { HasFormed: true, HasLostData: true, IsRedundant: false };
    }

    private ShardGroup GetOrAddGroup(
        ulong shardId, string collection, ImmutableSortedDictionary<ulong, string> initialMembers)
    {
        if (groups.TryGetValue(shardId, out var existingGroup))
        {
            return existingGroup;
        }

        var group = new ShardGroup(shardId, collection, initialMembers, seed, timings);
        groups[shardId] = group;
        if (deletedCollections.Contains(collection))
        {
            // A worker may first hear of a new shard when its collection is already being deleted.
            deletedShardIds.Add(shardId);
        }

        return group;
    }

    private GroupChangeResult RunOnLeader(
        ulong shardId, ulong leader, Func<ShardGroup, DateTimeOffset, GroupChangeResult> change) =>
        WithGroup(shardId, (group, now) =>
        {
            if (group.Leader != leader || group.IsHanging(leader))
            {
                return new GroupChangeResult(IsCommitted: false);
            }

            return change(group, now);
        });

    private void WithGroup(ulong shardId, Action<ShardGroup, DateTimeOffset> action)
    {
        lock (gate)
        {
            if (groups.TryGetValue(shardId, out var group))
            {
                var now = time.GetUtcNow();
                group.ApplyDueEvents(now);
                action(group, now);
            }
        }
    }

    // Runs the query under the lock, after the group's due events. Returns the default value if there is no such group.
    private T? WithGroup<T>(ulong shardId, Func<ShardGroup, DateTimeOffset, T> query)
    {
        lock (gate)
        {
            if (!groups.TryGetValue(shardId, out var group))
            {
                return default;
            }

            var now = time.GetUtcNow();
            group.ApplyDueEvents(now);
            return query(group, now);
        }
    }
}
