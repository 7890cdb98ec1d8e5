using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

public sealed class RegisterWorkerTests
{
    private readonly TestCluster cluster = new();

    [Fact]
    public void Apply_NewRaftAddresses_AssignsSequentialIdsStartingAtOne()
    {
        cluster.Register(7).Id.Should().Be(1);
        cluster.Register(3).Id.Should().Be(2);

        cluster.Worker(2).RaftAddress.Should().Be("worker-3:9191");
        cluster.Worker(2).State.Should().Be(WorkerState.Joining);
        cluster.Worker(2).Healthy.Should().BeFalse("the worker has not sent a heartbeat yet");
        cluster.Worker(2).LastHeartbeatUnixMs.Should().Be(cluster.UnixMs);
    }

    [Fact]
    public void Apply_KnownRaftAddress_KeepsTheIdAndUpdatesTheOtherFields()
    {
        cluster.Register(1);

        var secondRegistration = TestCluster.Registration(1) with
        {
            GrpcAddress = "elsewhere:1",
            Capabilities = ["write", "gpu", "gpu"],
            Resources = new WorkerResources(4, 5, 6),
            Location = new WorkerLocation("r", "z", "g"),
            DataIncarnation = "disk",
        };
        cluster.Apply(secondRegistration).Should().Be(CommandOutcome.Accepted(1));

        var worker = cluster.Worker(1);
        worker.GrpcAddress.Should().Be("elsewhere:1");
        worker.Capabilities.Should().Equal("gpu", "write");
        worker.Resources.Should().Be(new WorkerResources(4, 5, 6));
        worker.Location.Should().Be(new WorkerLocation("r", "z", "g"));
        worker.DataIncarnation.Should().Be("disk");
        cluster.Current.NextWorkerId.Should().Be(2);
    }

    [Fact]
    public void Apply_AfterAWorkerRestarts_KeepsItsReplicasAndHealth()
    {
        var clusterWithShard = TestCluster.WithOneShard();
        var assignmentsJson = clusterWithShard.GetAssignmentsJson(1);
        var epoch = clusterWithShard.Current.AssignmentsEpoch;

        clusterWithShard.Register(1).Id.Should().Be(1);

        clusterWithShard.Worker(1).Shards.Should().Equal(1UL);
        clusterWithShard.Worker(1).State.Should().Be(WorkerState.Joining);
        clusterWithShard.Worker(1).Healthy.Should().BeTrue();
        clusterWithShard.GetAssignmentsJson(1).Should().Be(assignmentsJson);
        clusterWithShard.Current.AssignmentsEpoch.Should().Be(epoch, "no assignment changed");
    }

    [Fact]
    public void Apply_WorkerWithReplicasRegistersAsSearchOnly_IsRefused()
    {
        var clusterWithShard = TestCluster.WithOneShard();

        clusterWithShard.Register(1, "", WorkerCapability.SearchOnly).Reason.Should().Be(RejectionReason.FailedPrecondition);

        clusterWithShard.Worker(1).IsSearchOnly.Should().BeFalse();
    }

    [Fact]
    public void Apply_RepeatedlyWithoutAHeartbeat_WorkerStillGoesDown()
    {
        var cluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 4 });
        cluster.CreateCollection("docs");
        for (var i = 0; i <= 60; i++)
        {
            cluster.UnixMs += 10_000;
            cluster.Register(2);
        }

        var silentWorkers = LivenessCheck.FindDown(cluster.Current, cluster.UnixMs, cluster.UnixMs - 600_000).Where(silentWorker => silentWorker.WorkerId == 2);
        cluster.Apply(new MarkWorkersDown([.. silentWorkers]));
        cluster.Register(2);
        cluster.Worker(2).IsDown.Should().BeTrue();

        cluster.SendHeartbeat(2);
        cluster.Worker(2).IsDown.Should().BeFalse();
    }

    [Fact]
    public void Apply_SearchOnlyCapabilityAddedAndRemoved_UpdatesTheSearchOnlyIdsAndTheEpoch()
    {
        cluster.Register(1);
        var epoch = cluster.Current.AssignmentsEpoch;

        cluster.Register(1, "", WorkerCapability.SearchOnly);
        cluster.Current.SearchOnlyWorkerIds.Should().Equal(1UL);
        cluster.Current.AssignmentsEpoch.Should().Be(epoch + 1);

        cluster.Register(1);
        cluster.Current.SearchOnlyWorkerIds.Should().BeEmpty();
        cluster.Current.AssignmentsEpoch.Should().Be(epoch + 2);
    }

    [Fact]
    public void Apply_BeyondMaxWorkers_IsRefusedExceptForKnownWorkers()
    {
        cluster.Apply(UpdateSettings.ForAll(new ClusterSettings { MaxWorkers = 1 }));
        cluster.Register(1);

        var outcome = cluster.Register(2);

        outcome.Reason.Should().Be(RejectionReason.LimitReached);
        outcome.Message.Should().Be("the cluster has 1 worker, and the limit is 1: remove a worker, or raise max_workers");
        cluster.Register(1).Id.Should().Be(1);
    }

    public static TheoryData<string, RegisterWorker> InvalidRegistrations
    {
        get
        {
            var valid = TestCluster.Registration(1);
            return new TheoryData<string, RegisterWorker>
            {
                { "worker grpc_address is required", valid with { GrpcAddress = "" } },
                { "worker raft_address is required", valid with { RaftAddress = "" } },
                { "worker grpc_address 'host' must be host:port with a port from 1 to 65535", valid with { GrpcAddress = "host" } },
                { "worker raft_address ':1' must be", valid with { RaftAddress = ":1" } },
                { "worker raft_address 'h:0' must be", valid with { RaftAddress = "h:0" } },
                { "worker raft_address 'h:65536' must be", valid with { RaftAddress = "h:65536" } },
                { "worker raft_address 'h:+1' must be", valid with { RaftAddress = "h:+1" } },
                { "worker raft_address 'h h:1' must be", valid with { RaftAddress = "h h:1" } },
                { "worker raft_address 'http://h:1' must be", valid with { RaftAddress = "http://h:1" } },
                { "worker raft_address '::1:1' must be", valid with { RaftAddress = "::1:1" } },
                { "has 256 bytes, at most 255 are allowed", valid with { RaftAddress = new string('h', 254) + ":1" } },
                { "worker capability is required", valid with { Capabilities = [""] } },
                { "worker capability is required", valid with { Capabilities = [null!] } },
                { "worker has 65 capabilities", valid with { Capabilities = [.. Enumerable.Repeat("a", 65)] } },
                { "worker capabilities are missing", valid with { Capabilities = default } },
                { "worker cpu_cores -1", valid with { Resources = new WorkerResources(-1, 0, 0) } },
                { "worker memory_bytes -1", valid with { Resources = new WorkerResources(0, -1, 0) } },
                { "worker disk_bytes -1", valid with { Resources = new WorkerResources(0, 0, -1) } },
                { "worker zone 'a\\u0000'", valid with { Location = new WorkerLocation("", "a\0", "") } },
                { "worker data_incarnation", valid with { DataIncarnation = new string('d', 256) } },
            };
        }
    }

    [Theory]
    [MemberData(nameof(InvalidRegistrations))]
    public void Apply_InvalidValue_IsRefusedAndNamesTheValue(string expectedMessage, RegisterWorker registration)
    {
        var outcome = cluster.Apply(registration);

        outcome.Reason.Should().Be(RejectionReason.InvalidArgument);
        outcome.Message.Should().Contain(expectedMessage);
        outcome.Message.ToString().Length.Should().BeLessThan(250);
        cluster.Current.Workers.Should().BeEmpty();
        cluster.Current.Revision.Should().Be(0);
    }

    [Theory]
    [InlineData("h:1")]
    [InlineData("worker_1.example-host.internal:65535")]
    [InlineData("127.0.0.1:6201")]
    [InlineData("[::1]:6201")]
    public void Apply_ValidEdgeCaseAddress_IsAccepted(string address) =>
        cluster.Apply(TestCluster.Registration(1) with { GrpcAddress = address, RaftAddress = address })
            .IsAccepted.Should().BeTrue();

    [Theory]
    [InlineData("", "worker_id is required")]
    [InlineData("0", "must be a decimal number")]
    [InlineData("01", "must be a decimal number")]
    [InlineData("-1", "must be a decimal number")]
    [InlineData(" 1", "must be a decimal number")]
    [InlineData("1.0", "must be a decimal number")]
    [InlineData("18446744073709551616", "must be a decimal number")]
    [InlineData("1\0", "must be a decimal number")]
    [InlineData("1\0\0", "must be a decimal number")]
    public void ValidateId_InvalidId_ReturnsAnError(string text, string expectedMessage) =>
        WorkerRule.ValidateId(text, out _).Should().Contain(expectedMessage);

    [Fact]
    public void ValidateId_LargestId_IsParsed()
    {
        WorkerRule.ValidateId("18446744073709551615", out var id).Should().BeNull();
        id.Should().Be(ulong.MaxValue);
    }
}
