using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Workers;

/// <content>Tests how worker 3 returns to shard 1.</content>
public sealed partial class SimulatedWorkerTests
{
    private const ulong SecondId = (2UL << 32) | 3;
    private const ulong ThirdId = (3UL << 32) | 3;

    private SimulatedWorker Returner => workers[2];

    [Fact]
    public void CreateHeartbeat_RemovedFromItsLastShard_ReportsTheOldIndex()
    {
        var oldIndex = RemoveReturner();

        var heartbeat = Returner.CreateHeartbeat(now);

        heartbeat.ShardProgress.Single().AppliedIndex.Should().Be(oldIndex).And.BePositive();
        groups.GetView(1)!.LastWriteIndex.Should().BeGreaterThan(oldIndex);
        heartbeat.ShardNodes.Should().BeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ApplyAssignments_HigherNodeId_ErasesTheOldCopyBeforeTheJoin(bool restarts)
    {
        RemoveReturner();
        if (restarts)
        {
            Restart(3);
        }

        ListShard(3, SecondId, replicas: [1, 2]).Should().BeEmpty();

        var heartbeat = Returner.CreateHeartbeat(now);
        heartbeat.ShardNodes.Should().Equal(new ShardNodeInfo { ShardId = 1, NodeId = SecondId });
        heartbeat.ShardProgress.Single().AppliedIndex.Should().Be(0);
        groups.CountVectors(1, 3).Should().Be(0);
    }

    [Fact]
    public void ApplyAssignments_ReturnedReplica_KeepsItsCopyThroughARestartAndLeadsUnderItsNodeId()
    {
        AddReturner();
        Restart(3);

        ListShard(3, SecondId, replicas: [1, 2, SecondId]).Should().BeEmpty();
        groups.TryTransferLeadership(1, leader: 1, SecondId);
        groups.TryTransferLeadership(1, leader: 2, SecondId);

        (tally.Returns, groups.CountVectors(1, 3)).Should().Be((1, 2));
        var heartbeat = Returner.CreateHeartbeat(now);
        heartbeat.ShardLeaderInfo.Single().LeaderId.Should().Be(SecondId);
        heartbeat.ShardMembership.Single().NodeIds.Should().Equal(1, 2, SecondId);
    }

    [Fact]
    public void ApplyAssignments_HigherNodeIdForAMember_ReportsAProblem()
    {
        AddReturner();

        ListShard(3, ThirdId, replicas: [1, 2]).Should().ContainMatch("*its group still needs it");
    }

    [Fact]
    public void ApplyAssignments_RemovedNodeId_IsNotTakenBack()
    {
        AddReturner();
        ListForOthers(replicas: [1, 2]);

        ListForOthers(replicas: [1, 2, SecondId]).Should().ContainMatch("*re-add its former member*");
        groups.GetView(1)!.Members.Keys.Should().Equal(1, 2);
    }

    [Fact]
    public void ApplyAssignments_LowerNodeIdThanOnDisk_SkipsTheShard()
    {
        AddReturner();
        Restart(3);

        ListShard(3, nodeId: null, replicas: [1, 2, 3]);

        Returner.RunningShards.Should().BeEmpty();
        groups.CountVectors(1, 3).Should().Be(2);
    }

    [Fact]
    public void ApplyAssignments_MemberWithoutItsRaftLog_SkipsTheShardAndKeepsTheCopy()
    {
        AddReturner();
        Restart(3);
        Returner.Disk.NodeIdsByShardId.Clear();

        ListShard(3, SecondId, replicas: [1, 2, SecondId]).Should().BeEmpty();

        Returner.RunningShards.Should().BeEmpty();
        groups.CountVectors(1, 3).Should().Be(2);
    }

    [Fact]
    public void ApplyAssignments_HigherNodeIdAmongTheReplicas_LeavesTheRunningCopyAlone()
    {
        AddReturner();

        ListShard(3, ThirdId, replicas: [1, 2, ThirdId]);

        Returner.CreateHeartbeat(now).ShardNodes.Should().Equal(new ShardNodeInfo { ShardId = 1, NodeId = SecondId });
        groups.CountVectors(1, 3).Should().Be(2);
    }

    // Returns the index that the worker had when it left. It then misses one write.
    private ulong RemoveReturner()
    {
        Returner.Profile = Returner.Profile with { SupportsRejoin = true };
        Bootstrap(1, 2, 3);
        groups.ElectAnotherLeader(1, 3);
        groups.TryWrite(1, key: 1);
        var index = groups.GetView(1)!.LastWriteIndex;
        ListForOthers(replicas: [1, 2]);
        groups.TryWrite(1, key: 2);
        return index;
    }

    private void AddReturner()
    {
        RemoveReturner();
        ListShard(3, SecondId, replicas: [1, 2]);
        ListForOthers(replicas: [1, 2, SecondId]).Should().BeEmpty();
    }

    private string[] ListForOthers(ulong[] replicas) =>
        [.. ListShard(1, nodeId: null, replicas), .. ListShard(2, nodeId: null, replicas)];

    private ImmutableArray<string> ListShard(int workerId, ulong? nodeId, ulong[] replicas)
    {
        var assignment = CreateAssignment(1, bootstrap: false);
        assignment["shard_info"]!["replicas"] = new JsonArray([.. replicas.Select(id => (JsonNode)id)]);
        assignment["initial_members"] = new JsonObject(
            replicas.Select(id => KeyValuePair.Create<string, JsonNode?>($"{id}", $"r{NodeIds.GetWorkerId(id)}:1")));
        if (nodeId is not null)
        {
            assignment["node_id"] = nodeId;
        }

        return ApplyAssignments(workerId, ToJsonArray(assignment));
    }
}
