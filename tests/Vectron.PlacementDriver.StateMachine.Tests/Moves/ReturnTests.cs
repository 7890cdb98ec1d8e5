using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>A worker gets back a shard that it has left, under a new node id.</summary>
public sealed class ReturnTests
{
    private readonly ReturnScenario scenario = new();

    private TestCluster Cluster => scenario.Cluster;

    private Shard Shard => scenario.Shard;

    [Fact]
    public void Return_ListsNodeIdsForReplicas_AndWorkerIdsForSearchOnlyWorkers()
    {
        var nodeId = (Shard.Epoch << 32) | 1;
        scenario.Move(from: 2, to: 1);
        Cluster.SetShard(Shard with { PreferredLeaderId = 1 });
        var searcherId = Cluster.Register(5, "", WorkerCapability.SearchOnly).Id;

        var own = Cluster.GetAssignments(1)[0];

        Shard.LeaderId.Should().Be(3);
        own.GetProperty("node_id").GetUInt64().Should().Be(nodeId);
        own.GetProperty("bootstrap").GetBoolean().Should().BeFalse();
        own.GetProperty("initial_members").GetProperty($"{nodeId}").GetString().Should().Be("worker-1:9191");
        Cluster.GetAssignmentsJson(3).Should().NotContain("node_id")
            .And.Contain($"\"replicas\":[3,{(1UL << 32) | 4},{nodeId}],\"leader_id\":3,\"preferred_leader\":{nodeId}");
        Cluster.GetAssignmentsJson(searcherId).Should().NotContain("node_id").And.Contain("\"replicas\":[3,4,1]");
    }

    [Fact]
    public void ListSize_WithTheLongestNodeIds_StaysWithinItsEstimate()
    {
        Cluster.SetShard(Shard with
        {
            Epoch = uint.MaxValue,
            PreferredLeaderId = 3,
            Nodes = [.. Shard.Replicas.Select(id => new ReplicaNode(NodeId.Create(uint.MaxValue, id)))],
        });

        var estimate = AssignmentListSize.EstimateEntry(Cluster.Current, Shard);

        estimate.Should().BeGreaterThanOrEqualTo(Cluster.GetAssignmentsJson(2).Length);
    }

    [Fact]
    public void Returns_ThereAndBack_KeepOneRecordForEachWorker()
    {
        for (var round = 0; round < 3; round++)
        {
            scenario.Move(from: 4, to: 1);
            scenario.Move(from: 1, to: 4);
        }

        Cluster.ShouldBeHealthy(scenario.Workers);
        Shard.FormerHosts.Select(host => host.WorkerId).Should().Equal(1);
        Shard.Nodes!.Value.Select(node => node.WorkerId).Should().Equal(1, 4);
        Cluster.Current.GetReplicas(Shard).Should().OnlyContain(replica => replica.IsProven);
    }

    [Fact]
    public void Repair_WithOnlyAFormerMemberLeft_UsesIt()
    {
        scenario.Workers.DeadWorkers.Add(3);

        scenario.Workers.RunUntil(() => Shard.Move is null && Shard.Replicas.Contains(1));

        Cluster.ShouldBeHealthy(scenario.Workers);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 7)]
    public void Target_WithItsOldNodeIdOrAnIndex_IsNotAdded(bool hasNewNodeId, ulong index)
    {
        scenario.Start(from: 3, to: 1);
        scenario.Workers.CutOffFromDriver.Add(1);

        for (var i = 0; i < 4; i++)
        {
            Cluster.Apply(scenario.CreateHeartbeat(hasNewNodeId ? Shard.GetNodeId(1) : 1, index));
            scenario.Workers.RunFor(5_000);
        }

        MoveObstacle.Find(Cluster.Current, Shard)!.Code.Should().Be(MessageCode.NewNodeNotRunning);
        Cluster.Current.GetReplica(Shard, 1).AppliedIndex.Should().Be(0);
        scenario.Workers.CutOffFromDriver.Clear();
        scenario.Finish();
        Shard.Replicas.Should().Contain(1);
    }

    [Fact]
    public void Reports_ThatNameTheFormerReplica_AreDropped()
    {
        scenario.Start(from: 3, to: 1);
        scenario.RunUntil(MovePhase.Adding);
        Cluster.Apply(scenario.CreateHeartbeat(2, index: 9, leader: 2));

        Cluster.Apply(scenario.CreateHeartbeat(2, index: 9, leader: 2, members: [1, 2, 3, Shard.GetNodeId(4)]));
        Cluster.Apply(scenario.CreateHeartbeat(3, index: 9, leader: 1));

        Shard.Move!.Phase.Should().Be(MovePhase.Adding);
        Cluster.Current.GetReplica(Shard, 3).LeaderView.Should().Be(0);
        Cluster.Apply(scenario.CreateHeartbeat(2, 9, leader: 2, members: [.. Shard.Replicas.Select(Shard.GetNodeId)]));
        Shard.Move!.Phase.Should().Be(MovePhase.CatchingUp);
    }

    [Fact]
    public void Heartbeat_OfAReturnedReplica_IsSteadyOnlyUnderItsNodeId()
    {
        scenario.Move(from: 3, to: 1);
        scenario.Workers.RunFor(15_000);
        var index = Cluster.Current.GetReplica(Shard, 1).AppliedIndex + 1;

        Worker? Evaluate(ulong nodeId) =>
            SteadyHeartbeat.Evaluate(Cluster.Current, scenario.CreateHeartbeat(nodeId, index, 2), null, Cluster.UnixMs);

        Evaluate(Shard.GetNodeId(1)).Should().NotBeNull();
        Evaluate(1).Should().BeNull();
    }

    [Fact]
    public void Translation_InAClusterWithoutNodeIds_DoesNothing()
    {
        var heartbeat = scenario.CreateHeartbeat(2, index: 9, leader: 2);
        var state = scenario.BeforeLeaving;

        NodeIdTranslation.Translate(state, state.Workers[2], heartbeat).Should().BeSameAs(heartbeat);
    }

    [Fact]
    public void Return_WithoutAProvenReplica_IsRefused()
    {
        Cluster.SetReasons(1, CopyReason.Doubt, 2, 3, 4);

        scenario.Start(from: 3, to: 1).Message.Code.Should().Be(MessageCode.ReturnNeedsProof);
    }

    [Fact]
    public void Return_WhoseShardLosesItsProofBeforeTheErase_EndsWithoutAList()
    {
        scenario.Start(from: 3, to: 1).IsAccepted.Should().BeTrue();
        Cluster.SetReasons(1, CopyReason.Gap, 2, 3, 4);

        scenario.Workers.SendHeartbeat(1);

        Shard.Move.Should().BeNull();
        scenario.Workers[1].GetNodeIdOnDisk(1).Should().Be(1);
        Shard.FormerHosts.Should().ContainSingle().Which.WasMember.Should().BeTrue();
    }

    [Fact]
    public void Return_InheritsNothingFromTheFormerReplica()
    {
        Cluster.SetShard(Shard with
        {
            CopyRecords = [new CopyRecord(1, CopyReason.Lacking, Revision: 1)],
            PoorIndexes = [1],
            PlacedByHand = [1],
            Outsiders = [new Outsider(1, SinceUnixMs: 1)],
            Scrub = new ScrubRecord { ComparedIds = [1, 2, 3], Differences = [new(2, 1)], DifferencesRevision = 1 },
        });
        var stale = Cluster.Worker(1) with { Indexes = [new(1, 99)], ShardLoads = [new(1, 99, 0)] };
        Cluster.Machine.Restore(Cluster.Current with { Workers = Cluster.Current.Workers.SetItem(1, stale) });

        scenario.Start(from: 3, to: 1).Message.Should().BeEmpty();

        Cluster.Current.GetReplica(Shard, 1).Should().Match<Replica>(replica =>
            !replica.IsMarked && !replica.HasPoorIndex && !replica.IsInitialMember && replica.AppliedIndex == 0
            && replica.Worker!.CountVectors(replica.Shard.Id) == null && replica.OutsideSinceUnixMs == null);
        Shard.PlacedByHand.Should().BeNull();
        Shard.Scrub!.ComparedIds.Should().Equal(2, 3);
        Shard.Scrub.Differences.Should().BeNull();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Scrub_CountsForAReturnedReplica_OnlyIfItBeganAfterTheReturn(bool beganBefore)
    {
        var epochBefore = Shard.Epoch;
        scenario.Move(from: 3, to: 1);
        var result = new ScrubResult(Cluster.Current.Revision, 9, [new(1, CopyVerdict.Lacking, 0, "a")], [new(1, 2)]);

        Cluster.Apply(new RecordScrub([new(1, beganBefore ? epochBefore : Shard.Epoch, [1, 2], [1], result)]));

        var replica = Cluster.Current.GetReplica(Shard, 1);
        bool[] traces = [replica.IsMarked, replica.HasPoorIndex, Shard.Scrub!.Lacks(1, holderId: 2)];
        traces.Should().AllBeEquivalentTo(!beganBefore);
    }

    [Theory]
    [InlineData(MovePhase.Starting)]
    [InlineData(MovePhase.Adding)]
    public void Return_ThatWasCancelled_IsRetriedOnlyAfterACooldown(MovePhase phase)
    {
        scenario.Start(from: 3, to: 1);
        scenario.RunUntil(phase);
        Cluster.Apply(new CancelMove(1)).IsAccepted.Should().BeTrue();
        scenario.Finish();

        scenario.Start(from: 3, to: 1).Message.Code.Should().Be(MessageCode.DeciderMoveEndedLately);
        scenario.Workers.RunFor(MoveLimits.FailureCooldownMs);
        scenario.Move(from: 3, to: 1);
        Cluster.ShouldBeHealthy(scenario.Workers);
    }

    [Fact]
    public void Target_ThatDiedAfterItJoined_GetsTheShardAgainAfterACooldown()
    {
        scenario.Start(from: 3, to: 1);
        scenario.RunUntil(MovePhase.Adding);
        scenario.Workers.DeadWorkers.Add(1);
        scenario.Finish();
        scenario.Workers.DeadWorkers.Clear();

        scenario.Workers.RunFor(60_000);

        scenario.Start(from: 3, to: 1).Message.Code.Should().Be(MessageCode.DeciderMoveEndedLately);
        scenario.Workers.RunFor(MoveLimits.FailureCooldownMs);
        scenario.Start(from: 3, to: 1).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Move_WhoseSourceCanReturn_DoesNotUseUpTheSpareWorker()
    {
        scenario.Start(from: 3, to: 1);
        scenario.RunUntil(MovePhase.CatchingUp);

        SpareWorkerWarnings.DescribeShard(Cluster.Current, Shard).Should().BeNull();
    }

    [Fact]
    public void Registration_WithoutRejoin_IsRefusedOnlyWhileTheWorkerHasItsOwnNodeId()
    {
        Cluster.Register(4, "", WorkerCapability.FullSnapshots).Message.Code
            .Should().Be(MessageCode.RegistrationWithoutRejoin);

        scenario.Move(from: 4, to: 1);

        Cluster.Register(4, "", WorkerCapability.FullSnapshots).IsAccepted.Should().BeTrue();
        Cluster.Register(2, "", WorkerCapability.FullSnapshots).IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData(WorkerCapability.Rejoin)]
    [InlineData(WorkerCapability.FullSnapshots)]
    public void Drain_WithAFormerMemberThatLacksACapability_IsRefusedAndNamesTheChange(string capability)
    {
        Cluster.SendHeartbeat(Cluster.Register(1, "", capability).Id);

        Cluster.Apply(new DrainWorker(3)).Message.ToString().Should().Contain("'rejoin': change 16");
    }

    [Theory]
    [InlineData(Level12.Rejoins - 1, 3UL, false)]
    [InlineData(Level12.Rejoins, uint.MaxValue, true)]
    [InlineData(Level12.Rejoins, uint.MaxValue + 1UL, false)]
    public void Return_NeedsTheLevelAndAnEpochOf32Bits(int level, ulong epoch, bool isAllowed)
    {
        Cluster.SetShard(Shard with { Epoch = epoch });
        Cluster.Machine.Restore(Cluster.Current with { FeatureLevel = level });

        scenario.Start(from: 3, to: 1).Message.Code.Should().Be(isAllowed ? null : MessageCode.DeciderFormerMember);
    }

    [Fact]
    public void Advice_ForWorkersThatCanReturn_MentionsNoLimit()
    {
        string[] Warn(Command command)
        {
            var before = Cluster.Current;
            Cluster.Apply(command).IsAccepted.Should().BeTrue();
            return [.. ChangeWarnings.Of(command, before, Cluster.Current)];
        }

        HealthReport.Of(Cluster.Current).Findings.Should().NotContain(finding => finding.CheckName == "no-spare");
        ShardExplainer.Explain(Cluster.Current, Shard).Sentences.Should().Contain("It used to be on worker 1.");
        Warn(new DrainWorker(1));
        HealthReport.Of(Cluster.Current).Findings.Single(finding => finding.CheckName == "worker-drained")
            .Advice.Should().EndWith("run 'vectron-pd worker undrain 1'");
        Warn(new UndrainWorker(1)).Should().BeEmpty();
    }

    [Fact]
    public void Balancing_ToTheLastSpareWorker_WaitsForNothing()
    {
        var (cluster, workers) = MoveTestCluster.CreateWithRejoin(workerCount: 3);
        cluster.Apply(new UpdateSettings([new SettingValue("reserve_spare_worker", 1)]));
        cluster.Register(4, "", MoveTestCluster.Rejoin);

        workers.RunFor(600_000);

        cluster.GetReplicaCountRange().Should().Be((6, 6));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Balancing_OfLoadsThatKeepChanging_BringsNoReplicaBackWithinAnHour()
    {
        var (cluster, workers) = MoveTestCluster.CreateWithRejoin(workerCount: 4);
        var absencesMs = new List<long>();
        cluster.OnApplied = before => absencesMs.AddRange(
            from id in cluster.Current.MovingShards.Except(before.MovingShards)
            from host in before.Shards[id].FormerHosts
            where host.WorkerId == cluster.Shard(id).Move!.TargetId
            select cluster.UnixMs - host.UnixMs);

        for (var round = 0UL; round < 16; round++)
        {
            // The shards that one worker lacks are the small ones.
            var largeIds = cluster.Worker(1 + (round % 4)).Shards;
            workers.ShardLoadProvider = (_, id) => new(id, largeIds.Contains(id) ? 100_000_000 : 1_000, 0);
            workers.RunFor(600_000);
        }

        absencesMs.Should().NotBeEmpty().And.OnlyContain(absenceMs => absenceMs >= MoveLimits.BalancingCooldownMs);
    }
}
