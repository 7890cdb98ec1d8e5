namespace Vectron.PlacementDriver.Simulator.Groups;

/// <content>Changes the members and leaders of groups, mostly as the driver requests.</content>
/// <remarks>
/// A result has a <see cref="GroupChangeResult.Problem"/> if the driver should not have requested the change.
/// <c>WithGroup</c> takes the lock, and passes the shard's group, if any, and the current time to its callback.
/// </remarks>
internal sealed partial class ShardGroups
{
    private readonly SortedSet<ulong> cutOffWorkers = [];

    /// <summary>Marks a worker as cut off from the driver, or clears the mark.</summary>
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

    /// <summary>Adds a member through the leader.</summary>
    /// <remarks>
    /// <paramref name="epoch"/> is the shard epoch of the assignment that requests the change. The request is judged as
    /// of the time when that epoch first appeared, because the driver could not know of later events. Without an epoch,
    /// the request is judged as of now.
    /// </remarks>
    public GroupChangeResult TryAddMember(
        ulong shardId, ulong leader, ulong nodeId, string address, ulong epoch = 0) =>
        RunOnLeader(shardId, leader, (group, now) => group.TryAddMember(nodeId, address, epoch, now));

    /// <summary>Like <see cref="TryAddMember"/>, but the member gets no vote.</summary>
    public GroupChangeResult TryAddLearner(ulong shardId, ulong leader, ulong nodeId, string address, ulong epoch) =>
        RunOnLeader(shardId, leader, (group, now) => group.TryAddLearner(nodeId, address, epoch, now));

    /// <summary>Gives a learner its vote through the leader.</summary>
    public GroupChangeResult TryPromote(ulong shardId, ulong leader, ulong nodeId, ulong epoch) =>
        RunOnLeader(shardId, leader, (group, now) => group.TryPromote(nodeId, epoch, now));

    /// <inheritdoc cref="ShardGroup.SetRunsAsLearner"/>
    public string? SetRunsAsLearner(ulong shardId, ulong nodeId, bool runsAsLearner) =>
        WithGroup(shardId, (group, _) => group.SetRunsAsLearner(nodeId, runsAsLearner));

    /// <summary>Sets <see cref="ShardGroup.WasDriverMisled"/>.</summary>
    public void RecordWrongMark(ulong shardId) => WithGroup(shardId, (group, _) => group.WasDriverMisled = true);

    /// <summary>Records that the driver's state is an older copy, which no freeze has corrected.</summary>
    public void RecordOlderState()
    {
        lock (gate)
        {
            foreach (var group in groups.Values)
            {
                group.MayDriverForgetFormerMembers = true;
            }
        }
    }

    /// <summary>
    /// Removes a member through the leader. The epoch has the same meaning as in <see cref="TryAddMember"/>.
    /// </summary>
    public GroupChangeResult TryRemoveMember(ulong shardId, ulong leader, ulong nodeId, ulong epoch = 0) =>
        RunOnLeader(shardId, leader, (group, now) =>
        {
            var change = group.TryRemoveMember(nodeId, epoch, now);
            if (cutOffWorkers.Contains(NodeIds.GetWorkerId(nodeId)))
            {
                // The removal is no mistake, because the driver cannot know that the worker is alive.
                return change with { Problem = null };
            }

            return change;
        });

    /// <summary>Transfers leadership from the current leader to another member.</summary>
    public GroupChangeResult TryTransferLeadership(ulong shardId, ulong leader, ulong targetId) =>
        RunOnLeader(shardId, leader, (group, now) => group.TryTransferLeadership(targetId, now));

    /// <inheritdoc cref="ShardGroup.ElectAnotherLeader"/>
    public void ElectAnotherLeader(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, now) => group.ElectAnotherLeader(nodeId, now));

    /// <summary>Records that an operator has changed a collection's replication factor.</summary>
    public void RecordFactorChange(string collection, int replicationFactor)
    {
        lock (gate)
        {
            foreach (var group in groups.Values.Where(group => group.Collection == collection))
            {
                group.RecordFactorChange(replicationFactor);
            }
        }
    }

    private GroupChangeResult RunOnLeader(
        ulong shardId, ulong leader, Func<ShardGroup, DateTimeOffset, GroupChangeResult> change) =>
        WithReplica(shardId, leader, (group, nodeId, now) =>
        {
            if (group.Leader != nodeId || group.IsHanging(nodeId))
            {
                return new GroupChangeResult(IsCommitted: false);
            }

            return change(group, now);
        });
}
