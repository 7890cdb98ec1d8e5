using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Takeover;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using static Vectron.PlacementDriver.Testing.States.ImportSamples;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>An empty cluster imports the state of another driver, and the workers keep all their data.</summary>
public sealed class ImportClusterTests
{
    private readonly TestCluster cluster = new();

    // Each row has a fragment of the expected error message, and the import that causes the error.
    public static TheoryData<string, ImportCluster> InvalidImports => new()
    {
        { "import_id '' must be 32 lower-case hex digits", ValidImport with { ImportId = "" } },
        { "source is required", ValidImport with { Source = "" } },

        // An import has 1 to 1,000 parts. They are numbered from 0, so Part must be less than Parts.
        { "part 1 of 1 must be from 0", ValidImport with { Part = 1 } },
        { "part -1 of 1 must be from 0", ValidImport with { Part = -1 } },
        { "part 0 of 1001 must be from 0", ValidImport with { Parts = 1001 } },

        // Ids must be in range, addresses must be well-formed, and both must be unique.
        { "worker id 0 must be from 1 to 4292870143", ValidImport with { Workers = [Worker(0)] } },
        { "worker id 4292870144 must be from 1 to 4292870143", ValidImport with { Workers = [Worker(ImportRule.MaxId + 1)] } },
        { "worker id 1 is there twice", ValidImport with { Workers = [Worker(1), Worker(1) with { RaftAddress = "x:1", GrpcAddress = "x:2" }] } },
        { "raft_address worker-1:9191 is there twice", ValidImport with { Workers = [Worker(1), Worker(1) with { Id = 2, GrpcAddress = "x:2" }] } },
        { "worker raft_address 'x' must be host:port", ValidImport with { Workers = [Worker(1) with { RaftAddress = "x" }] } },
        { "reranker id 4 is there twice", ValidImport with { Rerankers = [new(4, "a:1"), new(4, "b:1")] } },
        { "shard id 5 is there twice", ImportWithShards(Shard(5, 0, 99, 1, 1), Shard(5, 100, ulong.MaxValue, 1, 1)) },

        // The first shard ends at 99, so a second one must start at 100. Here it starts too late, starts too early, or
        // is missing.
        { "shard 6 covers 101 to 18446744073709551615 where 100 must start", ImportWithShards(Shard(5, 0, 99, 1, 1), Shard(6, 101, ulong.MaxValue, 1, 1)) },
        { "shard 6 covers 99 to 18446744073709551615 where 100 must start", ImportWithShards(Shard(5, 0, 99, 1, 1), Shard(6, 99, ulong.MaxValue, 1, 1)) },
        { "the ranges end before the key space does, at 100", ImportWithShards(Shard(5, 0, 99, 1, 1)) },

        // A shard has invalid replicas, a leader that is not one of its replicas, or an epoch that is too high.
        { "shard 5 has 0 replicas, must have from 1 to 3", ImportWithShards(Shard(5, 0, ulong.MaxValue, 1)) },
        { "shard 5 has 4 replicas, must have from 1 to 3", ImportWithShards(Shard(5, 0, ulong.MaxValue, 1, 1, 2, 7, 8)) },
        { "shard 5's replica 2 is there twice", ImportWithShards(Shard(5, 0, ulong.MaxValue, 1, 2, 2)) },
        { "shard 5 is led by worker 8, which is none of its replicas", ImportWithShards(Shard(5, 0, ulong.MaxValue, 1, 1) with { LeaderId = 8 }) },
        { "shard 5 has epoch 9223372036854775808, at most", ImportWithShards(Shard(5, 0, ulong.MaxValue, 1UL << 63, 1)) },

        // A collection is invalid or is listed twice.
        { "collection 'docs' has no shards", ImportWithShards() },
        { "replication_factor 8 must be from 1 to 7", ValidImport with { Collections = [Collection("docs", []) with { ReplicationFactor = 8 }] } },
        { "collection docs is there twice", ValidImport with { Collections = [.. ImportWithShards(Shard(5, 0, ulong.MaxValue, 1, 1)).Collections, .. ImportWithShards(Shard(6, 0, ulong.MaxValue, 1, 1)).Collections] } },

        // The limit is 10,000 items per part. This part has 9,998 workers, 1 reranker and 2 shards.
        { "a part holds 10001 workers", ValidImport with { Workers = [.. Enumerable.Range(1, 9_998).Select(id => Worker((ulong)id))] } },
    };

    /// <summary>
    /// An import pauses scheduling. Different builds may word the reason for that pause differently, so the outcome of
    /// a later command must not depend on the wording.
    /// </summary>
    [Fact]
    public void PauseScheduling_AfterAnImport_ReplacesThePauseReasonEvenIfTheTextIsTheSame()
    {
        cluster.Apply(ValidImport);
        var pause = cluster.Current.Pauses[0];

        cluster.Apply(new PauseScheduling(pause.Kind, pause.Reason.ToString()));

        cluster.Current.Pauses[0].Reason.Equals(CodedMessage.FromText(pause.Reason.ToString())).Should().BeTrue();
    }

    [Fact]
    public void Import_IntoAnEmptyCluster_KeepsIdsAndRaisesAllCounters()
    {
        cluster.Apply(ValidImport).IsAccepted.Should().BeTrue();

        var state = cluster.Current;
        state.Workers.Keys.Should().Equal(1, 2, 7, 9);
        state.Workers.Values.Should().OnlyContain(worker => worker.IsServing);
        state.WorkerIdsByRaftAddress["worker-7:9191"].Should().Be(7);
        state.SearchOnlyWorkerIds.Should().Equal(9);
        state.Rerankers[4].GrpcAddress.Should().Be("reranker:9190");
        cluster.Worker(2).Shards.Should().Equal(3, 5);
        state.Collections["docs"].Routes.ShardIds.Should().Equal(5, 3);
        cluster.Shard(5).Should().BeEquivalentTo(new { Replicas = new ulong[] { 1, 2, 7 }, LeaderId = 1UL, Bootstrapped = true, Epoch = 3 + ImportCluster.IdAndEpochMargin });
        state.MisreplicatedShards.Should().Equal(3);
        state.NeverLedShards.Should().BeEmpty();
        (state.NextWorkerId, state.NextShardId, state.NextRerankerId).Should().Be(
            (10 + ImportCluster.IdAndEpochMargin, 6 + ImportCluster.IdAndEpochMargin, 5 + ImportCluster.IdAndEpochMargin));
        state.AssignmentsEpoch.Should().BeGreaterThan(1UL << 40);
        state.Freeze.Should().BeNull();
        Enum.GetValues<SchedulingKind>().Should().OnlyContain(kind => !state.MaySchedule(kind));
        state.History.Entries.Last().Text.Should().StartWith("imported from old:6001 (workers: 4, rerankers: 1, collections: 1, shards: 2)");
    }

    [Fact]
    public void Import_AssignmentLists_KeepTheShardsAndDoNotBootstrapThem()
    {
        cluster.Apply(ValidImport);

        var list = cluster.GetAssignments(7).EnumerateArray().ToArray();
        list.Select(item => item.GetProperty("shard_info").GetProperty("shard_id").GetUInt64()).Should().Equal(3, 5);
        list.Should().OnlyContain(item => !item.GetProperty("bootstrap").GetBoolean());
        list.Should().OnlyContain(item => item.GetProperty("shard_info").GetProperty("bootstrapped").GetBoolean());
        list[1].GetProperty("initial_members").GetProperty("2").GetString().Should().Be("worker-2:9191");
    }

    [Fact]
    public void Register_ImportedWorkerKeepsItsIdAndANewWorkerGetsAHigherId()
    {
        cluster.Apply(ValidImport);

        cluster.Register(7).Id.Should().Be(7);
        cluster.Register(30).Id.Should().Be(10 + ImportCluster.IdAndEpochMargin);
    }

    [Fact]
    public void Heartbeat_WithAShardCreatedAfterTheImport_GetsAnEmptyAssignmentList()
    {
        cluster.Apply(ValidImport);

        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [3, 5, 6] }).IsAccepted.Should().BeTrue();

        // StrangeShardId identifies a shard that the worker runs, but that this driver never assigned to it.
        cluster.Worker(2).StrangeShardId.Should().Be(6, "shard 6 has a higher id than every imported shard, so it may have been created after the import");
        cluster.GetAssignmentsJson(2).Should().Be("[]");
        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [3, 5] });
        cluster.GetAssignments(2).GetArrayLength().Should().Be(2);
    }

    [Fact]
    public void Heartbeat_WithAShardDeletedBeforeTheImport_GetsAssignmentsWithoutThatShard()
    {
        cluster.Apply(ValidImport);

        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [3, 4, 5] });

        cluster.Worker(2).StrangeShardId.Should().Be(0, "shard 4 has a lower id than an imported shard, so it was deleted before the import");
        cluster.GetAssignments(2).GetArrayLength().Should().Be(2);
    }

    [Theory]
    [MemberData(nameof(InvalidImports))]
    public void Import_InvalidInput_NamesTheProblemAndChangesNothing(string expected, ImportCluster part)
    {
        var outcome = cluster.Apply(part);

        outcome.Reason.Should().Be(RejectionReason.InvalidArgument);
        outcome.Message.Should().Contain(expected);
        cluster.Current.Revision.Should().Be(0);
    }

    [Fact]
    public void Import_IntoAClusterThatAlreadyAssignedAnId_IsRefused()
    {
        var usedCluster = TestCluster.WithWorkers(1);

        usedCluster.Apply(ValidImport).ShouldBeRejected(
            RejectionReason.FailedPrecondition,
            "the cluster is not empty: it has used worker ids up to 1 and shard ids up to 0 (workers: 1, collections: 0); import into a cluster with empty data directories");
        cluster.Apply(ValidImport);
        cluster.Apply(ValidImport with { ImportId = new string('b', 32) }).Reason.Should().Be(RejectionReason.FailedPrecondition);
    }

    [Fact]
    public void Import_AfterAnUnknownWorkerFrozeTheCluster_EndsTheFreeze()
    {
        var cluster = new TestCluster(FeatureLevels.First);
        cluster.Apply(TestCluster.Heartbeat(1));
        cluster.Current.Freeze.Should().NotBeNull("a worker sent a heartbeat before the import");

        cluster.Apply(ValidImport).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze.Should().BeNull();
    }

    [Fact]
    public void Import_WorkerSentAHeartbeatBeforeTheImport_AcceptsItsNextHeartbeat()
    {
        cluster.Apply(TestCluster.Heartbeat(1)).Reason.Should().Be(RejectionReason.NotFound);

        cluster.Apply(ValidImport).IsAccepted.Should().BeTrue();

        cluster.Apply(TestCluster.Heartbeat(1)).IsAccepted.Should().BeTrue();
        cluster.Current.Freeze.Should().BeNull();
    }

    [Fact]
    public void Import_BeyondTheLimits_IsRefused()
    {
        cluster.Apply(UpdateSettings.ForAll(new ClusterSettings { MaxWorkers = 3 }));

        var outcome = cluster.Apply(ValidImport);

        outcome.ShouldBeRejected(
            RejectionReason.LimitReached, "the cluster would have 4 workers, but the limit is 3: raise max_workers");
    }

    [Theory]
    [InlineData(8)]
    [InlineData(9)]
    public void Import_ReplicaOnAnUnknownOrSearchOnlyWorker_IsRefused(ulong id)
    {
        var outcome = cluster.Apply(ValidImport with { Collections = [Collection("docs", [Shard(5, 0, ulong.MaxValue, 1, id)])] });

        outcome.Message.Should().Be($"shard 5 has a replica on worker {id}, which is unknown, silent or only serves searches");
    }

    [Fact]
    public void Import_InParts_FreezesTheClusterUntilTheLastPart()
    {
        var firstPart = ValidImport with { Parts = 3, Collections = [] };
        var secondPart = ValidImport with { Parts = 3, Part = 1, Workers = [], Rerankers = [] };
        var thirdPart = ValidImport with { Parts = 3, Part = 2, Workers = [Worker(11)], Rerankers = [], Collections = [Collection("more", [Shard(8, 0, ulong.MaxValue, 1, 11)])] };

        cluster.Apply(secondPart).Message.Should().Contain("part 1 of the import is out of order");
        cluster.Apply(firstPart).IsAccepted.Should().BeTrue();
        cluster.Apply(thirdPart).IsAccepted.Should().BeFalse();
        cluster.Apply(secondPart).IsAccepted.Should().BeTrue();
        cluster.GetAssignmentsJson(1).Should().Be("[]");
        cluster.Register(40).IsAccepted.Should().BeFalse();

        // This message counts the parts from 1, whereas the Part property counts from 0.
        cluster.Apply(new LeaveFreeze(Force: true)).Message.Should().StartWith("an import from old:6001 is in progress: part 2 of 3 has arrived");
        cluster.Apply(secondPart).IsAccepted.Should().BeFalse();
        cluster.Apply(thirdPart with { ImportId = new string('c', 32) }).IsAccepted.Should().BeFalse();
        cluster.Apply(thirdPart with { Workers = [Worker(7)] }).Message.Should().Be("worker 7 at worker-7:9191 was already imported, as worker 7 at worker-7:9191");
        cluster.Apply(thirdPart with { Collections = ValidImport.Collections }).Message.Should().Be("collection 'docs' was already imported");
        cluster.Apply(thirdPart with { Collections = [Collection("more", [Shard(5, 0, ulong.MaxValue, 1, 11)])] }).Message
            .Should().Be("shard 5 was already imported, in collection 'docs'");
        cluster.Apply(thirdPart).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze.Should().BeNull();
        cluster.Current.Shards.Keys.Should().Equal(3, 5, 8);
        cluster.Current.SkippedShardIds.Should().Equal(new IdRange(9, 9 + ImportCluster.IdAndEpochMargin));
        cluster.GetAssignments(1).GetArrayLength().Should().Be(1);
    }

    [Fact]
    public void Import_ThatWasInterrupted_IsReplacedByANewImport()
    {
        cluster.Apply(ValidImport with { Parts = 2 }).IsAccepted.Should().BeTrue();

        cluster.Apply(ValidImport with { ImportId = new string('b', 32), Workers = [Worker(20)], Rerankers = [], Collections = [Collection("docs", [Shard(1, 0, ulong.MaxValue, 1, 20)])] })
            .IsAccepted.Should().BeTrue();

        cluster.Current.Workers.Keys.Should().Equal(20);
        cluster.Current.Shards.Keys.Should().Equal(1);
        cluster.Current.Rerankers.Should().BeEmpty();
        cluster.Current.WorkerIdsByRaftAddress.Should().ContainSingle();
        var bytes = SampleSnapshot.Serialize(cluster.Current);
        SampleSnapshot.Serialize(StateMachine.Serialization.SnapshotCodec.Read(new MemoryStream(bytes))).Should()
            .Equal(bytes);
    }
}
