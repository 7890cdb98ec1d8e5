using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Workers;

/// <summary>Tests that the simulated worker handles assignment lists and restarts like the real one.</summary>
public sealed partial class SimulatedWorkerTests
{
    private readonly ShardGroups groups = new(seed: 7);
    private readonly WorkerTally tally = new();
    private readonly WorkerDisk[] disks = [.. Enumerable.Range(0, 5).Select(_ => new WorkerDisk())];
    private readonly SimulatedWorker[] workers;
    private DateTimeOffset now = DateTimeOffset.UnixEpoch;

    public SimulatedWorkerTests() => workers = [.. Enumerable.Range(1, 5).Select(CreateWorker)];

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    public void ApplyAssignments_EmptyOrMissingList_ChangesNothing(string assignmentsJson)
    {
        Bootstrap(1, 2, 3);

        ApplyAssignments(1, assignmentsJson);

        workers[0].RunningShards.Should().Equal(1ul);
        tally.Deleted.Should().Be(0);
    }

    [Fact]
    public void ApplyAssignments_RunningShardMissingFromNonEmptyList_StopsAndDeletesTheReplica()
    {
        Bootstrap(1, 2, 3);

        ApplyAssignments(1, ToJsonArray(CreateAssignment(2, bootstrap: true, 1, 2, 3)));

        workers[0].RunningShards.Should().Equal(2ul);
        disks[0].Directories.Keys.Should().Equal(2ul);
        tally.Deleted.Should().Be(1);
    }

    [Fact]
    public void ApplyAssignments_ListOmitsAShardThatIsStillNeeded_ReportsAProblem()
    {
        Bootstrap(1, 2, 3);

        var problems = ApplyAssignments(1, ToJsonArray(CreateAssignment(2, bootstrap: true, 1, 2, 3)));

        problems.Should().ContainSingle().Which.Should().Contain("delete shard 1");
    }

    [Fact]
    public void ApplyAssignments_ListOmitsAShardOfADeletedCollection_ReportsNoProblem()
    {
        Bootstrap(1, 2, 3);
        groups.RecordShardsDeleted("none", [1]);

        var problems = ApplyAssignments(1, ToJsonArray(CreateAssignment(2, bootstrap: true, 1, 2, 3)));

        problems.Should().BeEmpty();
        tally.Deleted.Should().Be(1);
    }

    [Fact]
    public void ApplyAssignments_Bootstrap_GroupFormsWithAMajority()
    {
        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: true, 1, 2, 3)));
        groups.GetView(1)!.Leader.Should().Be(0, "one of three is not a majority");

        ApplyAssignments(2, ToJsonArray(CreateAssignment(1, bootstrap: true, 1, 2, 3)));

        groups.GetView(1)!.Leader.Should().BeOneOf(1ul, 2ul);
    }

    [Fact]
    public void ApplyAssignments_JoinWithoutData_WaitsWithoutStartingAnElection()
    {
        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: false, 1, 2, 3)));
        ApplyAssignments(2, ToJsonArray(CreateAssignment(1, bootstrap: false, 1, 2, 3)));

        workers[0].RunningShards.Should().Equal(1ul);
        groups.GetView(1).Should().BeNull("no worker bootstrapped the group");
        tally.Joined.Should().Be(2);
    }

    [Fact]
    public void ApplyAssignments_DifferentInitialMembers_AreRefused()
    {
        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: true, 1, 2, 3)));

        var problems = ApplyAssignments(4, ToJsonArray(CreateAssignment(1, bootstrap: true, 2, 3, 4)));

        problems.Should().ContainSingle().Which.Should().Contain("different initial members");
        workers[3].RunningShards.Should().BeEmpty();
    }

    [Fact]
    public void ApplyAssignments_RestartWithDifferentInitialMembers_IsRefused()
    {
        Bootstrap(1, 2, 3);
        Restart(1);

        var problems = ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: true, 1, 2, 4)));

        problems.Should().ContainSingle().Which.Should().Contain("different initial members");
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void ApplyAssignments_BootstrapAfterDiskLoss_IsRefusedOnceALeaderWasReported(bool isHeartbeatAccepted, bool reportsFalseLeader)
    {
        Bootstrap(1, 2, 3);
        workers[1].Lie = reportsFalseLeader ? WorkerLie.NamesStrangeLeader : WorkerLie.None;
        workers[1].CreateHeartbeat(now).ShardLeaderInfo.Should().ContainSingle().Which.LeaderId.Should().NotBe(0);
        workers[1].ApplyHeartbeatResponse(new HeartbeatResponse { Ok = isHeartbeatAccepted });
        workers[0].Stop();
        workers[0].LoseDisk();
        Restart(1);

        var problems = ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: true, 1, 2, 3)));

        if (isHeartbeatAccepted && !reportsFalseLeader)
        {
            problems.Should().ContainSingle().Which.Should().Contain("lost its data");
        }
        else
        {
            problems.Should().BeEmpty("the driver cannot distinguish this disk loss from a restart");
        }
    }

    [Fact]
    public void ApplyAssignments_BootstrapWithoutBeingInitialMember_IsRefused()
    {
        var problems = ApplyAssignments(4, ToJsonArray(CreateAssignment(1, bootstrap: true, 1, 2, 3)));

        problems.Should().ContainSingle().Which.Should().Contain("without being an initial member");
    }

    [Fact]
    public void ApplyAssignments_LowerAssignmentsEpoch_IgnoresTheList()
    {
        Bootstrap(1, 2, 3);
        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: false, 1, 2, 3)), epoch: 5);

        ApplyAssignments(1, ToJsonArray(CreateAssignment(2, bootstrap: true, 1, 2, 3)), epoch: 4);

        workers[0].RunningShards.Should().Equal(1ul);
        tally.DroppedResponses.Should().Be(1);
    }

    [Fact]
    public void ApplyAssignments_RefusedHeartbeat_IgnoresTheList()
    {
        Bootstrap(1, 2, 3);

        workers[0].ApplyHeartbeatResponse(new HeartbeatResponse
        {
            Ok = false,
            Message = ToJsonArray(CreateAssignment(2, bootstrap: true, 1, 2, 3)),
            AssignmentsEpoch = 9,
        });

        workers[0].RunningShards.Should().Equal(1ul);
        tally.RefusedHeartbeats.Should().Be(1);
    }

    [Fact]
    public void ApplyAssignments_UnknownAndMissingFields_AreAccepted()
    {
        ApplyAssignments(1, """
            [{"shard_info":{"shard_id":1,"collection":"docs","replicas":[1],"epoch":1,"new_field":[{}]},
            "initial_members":{"1":"r1:1"},"bootstrap":true,"another":null}]
            """);

        workers[0].RunningShards.Should().Equal(1ul);
    }

    [Fact]
    public void CreateHeartbeat_AfterShardEpochChange_ReportsTheNewEpoch()
    {
        Bootstrap(1, 2, 3);
        var before = workers[0].CreateHeartbeat(now).ShardProgress.Single().ShardEpoch;

        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: false, epoch: 2, 1, 2, 3)));

        before.Should().Be(1);
        workers[0].CreateHeartbeat(now).ShardProgress.Single().ShardEpoch.Should().Be(2);
    }

    [Fact]
    public void CreateHeartbeat_AllMembers_ReportTheSameLeader()
    {
        Bootstrap(1, 2, 3);

        var leaders = workers[..3].Select(worker => worker.CreateHeartbeat(now).ShardLeaderInfo.Single().LeaderId).Distinct();

        leaders.Should().ContainSingle().Which.Should().BeOneOf(1ul, 2ul, 3ul);
    }

    private SimulatedWorker CreateWorker(int id)
    {
        var worker = new SimulatedWorker(
            new WorkerProfile($"g{id}:1", $"r{id}:1"), disks[id - 1], groups, tally);
        worker.TryAcceptRegistration(CreateRegistrationResponse(id));
        return worker;
    }

    private static RegisterWorkerResponse CreateRegistrationResponse(int id) =>
        new() { Success = true, WorkerId = id.ToString(CultureInfo.InvariantCulture) };

    private static JsonObject CreateAssignment(ulong shardId, bool bootstrap, params int[] replicas) =>
        CreateAssignment(shardId, bootstrap, 1ul, replicas);

    private static JsonObject CreateAssignment(ulong shardId, bool bootstrap, ulong epoch, params int[] replicas) => new()
    {
        ["shard_info"] = new JsonObject
        {
            ["shard_id"] = shardId,
            ["collection"] = "docs",
            ["replicas"] = new JsonArray([.. replicas.Select(id => (JsonNode)id)]),
            ["epoch"] = epoch,
        },
        ["initial_members"] = new JsonObject(
            replicas.Select(id => KeyValuePair.Create<string, JsonNode?>($"{id}", $"r{id}:1"))),
        ["bootstrap"] = bootstrap,
    };

    private static string ToJsonArray(params JsonObject[] assignments) => new JsonArray([.. assignments]).ToJsonString();

    // Applies an assignment list, and advances the clock until all resulting changes are done.
    private ImmutableArray<string> ApplyAssignments(int workerId, string assignmentsJson, ulong epoch = 1)
    {
        workers[workerId - 1].ApplyHeartbeatResponse(new HeartbeatResponse { Ok = true, Message = assignmentsJson, AssignmentsEpoch = epoch });
        for (var round = 0; workers[workerId - 1].ApplyPendingChanges(now) is { } busyTime; round++)
        {
            round.Should().BeLessThan(10_000, "the worker should finish its changes");
            now += busyTime;
        }

        return workers[workerId - 1].DrainProblems();
    }

    private void Bootstrap(params int[] members)
    {
        foreach (var member in members)
        {
            ApplyAssignments(member, ToJsonArray(CreateAssignment(1, bootstrap: true, members)));
        }
    }

    private int BootstrapAndGetLeader(params int[] members)
    {
        Bootstrap(members);
        return (int)groups.GetView(1)!.Leader;
    }

    private void Restart(int workerId)
    {
        workers[workerId - 1].Stop();
        workers[workerId - 1].TryAcceptRegistration(CreateRegistrationResponse(workerId));
    }
}
