using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>All shard groups of a simulation, in one process. Safe for concurrent callers.</summary>
/// <remarks>
/// Most methods use <c>WithGroup</c>, which takes the lock and applies the group's due events. If the shard has no
/// group yet, they do nothing and return false, 0 or null. A worker's id stands for the copy that the worker has now,
/// while leaders and members in the results are node ids.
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

    private ShardGroup GetOrAddGroup(
        ulong shardId, string collection, ImmutableSortedDictionary<ulong, string> initialMembers)
    {
        if (groups.TryGetValue(shardId, out var existingGroup))
        {
            return existingGroup;
        }

        var group = new ShardGroup(shardId, collection, initialMembers, seed, timings);
        groups[shardId] = group;

        // If the collection is already deleted, so is this shard.
        InheritDeletion(shardId, collection);
        return group;
    }

    /// <inheritdoc cref="ShardGroup.UseNodeId"/>
    public void UseNodeId(ulong shardId, ulong nodeId) => WithGroup(shardId, (group, _) => group.UseNodeId(nodeId));

    /// <summary>Starts a replica that has data, or that waits for the leader to add it.</summary>
    public void Start(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, now) => group.Start(nodeId, now));

    /// <summary>Sets whether the snapshots that a replica sends contain vectors; by default, they do.</summary>
    public void SetSendsVectors(ulong shardId, ulong workerId, bool sendsVectors) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.SetSendsVectors(nodeId, sendsVectors));

    /// <inheritdoc cref="ShardGroup.OpenWithoutIndex"/>
    public void OpenWithoutIndex(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.OpenWithoutIndex(nodeId));

    /// <inheritdoc cref="ShardGroup.GetStaleIndex(ulong)"/>
    public ulong? GetStaleIndex(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.GetStaleIndex(nodeId));

    /// <summary>Stops a replica.</summary>
    public void Stop(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, now) => group.Stop(nodeId, now));

    /// <summary>Records that a replica's data is lost from its disk.</summary>
    public void LoseDisk(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, now) => group.LoseDisk(nodeId, now));

    /// <summary>A shard's group; null before its first start.</summary>
    public GroupView? GetView(ulong shardId) => WithGroup<GroupView?>(
        shardId,
        (group, _) => new GroupView(group.Leader, group.Members, group.ConfigChangeId, group.LastWriteIndex)
        {
            Learners = group.Learners,
        });

    /// <summary>The health of a shard's group; null before its first start.</summary>
    public GroupHealth? GetHealth(ulong shardId) => WithGroup<GroupHealth?>(shardId, (group, _) => group.Health);

    /// <summary>The leader as known to a replica, or 0.</summary>
    public ulong GetLeaderKnownTo(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.GetLeaderKnownTo(nodeId));

    /// <summary>Records that a driver acknowledged a heartbeat that reported the leaders of these shards.</summary>
    public void RecordLeadersReported(IEnumerable<ulong> shardIds)
    {
        foreach (var shardId in shardIds)
        {
            WithGroup(shardId, (group, _) => group.WasLeaderReported = true);
        }
    }

    /// <summary>The last index that a replica has applied; 0 until it has its first copy.</summary>
    public ulong GetAppliedIndex(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.GetAppliedIndex(nodeId));

    /// <summary>The last index on a replica's disk; 0 for a new replica.</summary>
    public ulong GetIndexOnDisk(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.GetIndexOnDisk(nodeId));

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
            if (isHanging)
            {
                WithReplica(shardId, workerId, (group, nodeId, _) => group.HangIfLeader(nodeId));
            }
            else
            {
                WithReplica(shardId, workerId, (group, nodeId, _) => group.StopHanging(nodeId));
            }
        }
    }

    /// <summary>Whether a replica hangs.</summary>
    public bool IsHanging(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.IsHanging(nodeId));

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
        if (group.Leader != group.GetNodeId(leader) || epoch <= group.SealedEpoch)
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

    /// <summary>Whether a group refuses writes.</summary>
    public bool IsSealed(ulong shardId) => WithGroup(shardId, (group, _) => group.IsSealed);

    /// <summary>
    /// Copies the new writes of all its origins to a group. Returns whether the group has caught up with the given
    /// origin and, if so, the epoch at which that origin was sealed.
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
            group.CopyFromOrigins(now);
            if (!group.HasCopiedAllWritesOf(origin))
            {
                return notCaughtUp;
            }

            return (IsCaughtUp: true, origin.SealedEpoch);
        });

    /// <summary>Records that a worker deleted its replica because the shard was no longer assigned to it.</summary>
    public void RecordReplicaDeleted(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.RecordReplicaDeleted(nodeId));

    private void WithReplica(ulong shardId, ulong workerId, Action<ShardGroup, ulong, DateTimeOffset> action) =>
        WithGroup(shardId, (group, now) => action(group, group.GetNodeId(workerId), now));

    private T? WithReplica<T>(ulong shardId, ulong workerId, Func<ShardGroup, ulong, DateTimeOffset, T> query) =>
        WithGroup(shardId, (group, now) => query(group, group.GetNodeId(workerId), now));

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
