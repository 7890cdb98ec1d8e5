using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>Tests the contract checks for assignment lists, mostly by feeding them invalid lists.</summary>
public sealed class AssignmentChecksTests
{
    [Fact]
    public void ValidLists_AreAccepted() => ContractFixture.WithCollectionAndLeaders().Breaches.Should().BeEmpty();

    [Theory]
    [InlineData("{}")]
    [InlineData("[")]
    [InlineData("null")]
    public void Format_NotAnArray_IsABreach(string message)
    {
        var fixture = ContractFixture.WithCollection();

        fixture.Observe(
            new HeartbeatRequest { WorkerId = "1" },
            new HeartbeatResponse { Ok = true, Message = message, AssignmentsEpoch = 1 });

        fixture.FailedChecks.Should().Equal("assignment-format");
    }

    [Theory]
    [InlineData("shard_id", "\"1\"")]
    [InlineData("key_range_end", "9223372036854775807.0")]
    [InlineData("key_range_end", "1e3")]
    [InlineData("replicas", "[\"1\",2,3]")]
    [InlineData("replicas", "{}")]
    [InlineData("collection", "7")]
    [InlineData("bootstrapped", "0")]
    [InlineData("dimension", "-4")]
    [InlineData("epoch", null)]
    [InlineData("bootstrap_members", "3")]
    public void Format_FieldMissingOrOfWrongType_IsABreachThatNamesTheField(string field, string? json)
    {
        var fixture = ContractFixture.WithWorkers();
        var assignments = ContractFixture.CreateAssignments();
        var shardInfo = assignments[0]!["shard_info"]!.AsObject();
        shardInfo.Remove(field);
        if (json is not null)
        {
            shardInfo[field] = JsonNode.Parse(json);
        }

        fixture.ObserveHeartbeat(1, assignments);

        fixture.Breaches.Should().Contain(
            breach => breach.CheckName == "assignment-format" && breach.Detail.Contains(field, StringComparison.Ordinal));
    }

    [Fact]
    public void Format_BootstrapMissing_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments();
        assignments[1]!.AsObject().Remove("bootstrap");

        fixture.ObserveHeartbeat(1, assignments);

        fixture.FailedChecks.Should().Contain("assignment-format");
    }

    [Fact]
    public void Order_ShardsReversed_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();

        fixture.ObserveHeartbeat(1, [.. ContractFixture.CreateAssignments().Reverse().Select(item => item!.DeepClone())]);

        fixture.FailedChecks.Should().Equal("assignment-order");
    }

    [Fact]
    public void Order_DuplicateShard_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments();
        assignments.Insert(1, assignments[0]!.DeepClone());

        fixture.ObserveHeartbeat(1, assignments);

        fixture.FailedChecks.Should().Equal("assignment-order");
    }

    [Theory]
    [InlineData("[1,2,2]")]
    [InlineData("[]")]
    [InlineData("[1,2,9]")]
    public void Replicas_NotDistinctOrNotRegistered_IsABreach(string replicas)
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments();
        assignments[0]!["shard_info"]!["replicas"] = JsonNode.Parse(replicas);

        fixture.ObserveHeartbeat(1, assignments);

        fixture.FailedChecks.Should().Contain("assignment-replicas");
    }

    [Theory]
    [InlineData("""{"1":"r1:1","2":"r2:1"}""")]
    [InlineData("""{"1":"r1:1","2":"r2:1","3":"elsewhere:1"}""")]
    [InlineData("""{"1":"r1:1","2":"r2:1","3":"r3:1","9":"r9:1"}""")]
    public void InitialMembers_DifferFromTheRegisteredAddresses_IsABreach(string members)
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments();
        assignments[0]!["initial_members"] = JsonNode.Parse(members);

        fixture.ObserveHeartbeat(1, assignments);

        fixture.FailedChecks.Should().Contain("initial-members");
    }

    [Fact]
    public void Bootstrap_TrueAfterLeaderWasReported_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        fixture.ObserveCustomHeartbeat(ContractFixture.CreateLeaderHeartbeat(1, leader: 1), ContractFixture.CreateAssignments(bootstrap: false));

        fixture.ObserveHeartbeat(2, ContractFixture.CreateAssignments(bootstrap: true));

        fixture.FailedChecks.Should().Equal("bootstrap");
    }

    [Fact]
    public void Bootstrap_TrueAfterFalse_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(bootstrap: false));

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(bootstrap: true));

        fixture.FailedChecks.Should().Equal("bootstrap");
    }

    [Fact]
    public void Replicas_ChangeBeforeALeaderIsReported_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments(epoch: 2);
        assignments[0]!["shard_info"]!["replicas"] = new JsonArray(1, 2);

        fixture.ObserveHeartbeat(1, assignments);

        // This check requires a shard's replicas to stay the same until a leader is reported.
        fixture.FailedChecks.Should().Equal("frozen-until-led");
    }

    [Fact]
    public void ShardDefinition_DifferentDimension_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments();
        assignments[0]!["shard_info"]!["dimension"] = 5;

        fixture.ObserveHeartbeat(1, assignments);

        fixture.FailedChecks.Should().Equal("shard-definition");
    }

    [Fact]
    public void ShardDefinition_DifferentRange_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments();
        assignments[1]!["shard_info"]!["key_range_start"] = 7;

        fixture.ObserveHeartbeat(1, assignments);

        fixture.FailedChecks.Should().Equal("shard-definition");
    }

    [Fact]
    public void AssignmentRetention_ShardDisappears_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        var assignments = ContractFixture.CreateAssignments();
        assignments.RemoveAt(1);

        fixture.ObserveHeartbeat(2, assignments);

        fixture.FailedChecks.Should().Equal("assignment-kept");
    }

    [Fact]
    public void AssignmentRetention_EmptyList_IsAccepted()
    {
        var fixture = ContractFixture.WithCollection();

        fixture.ObserveHeartbeat(2, []);

        fixture.Breaches.Should().BeEmpty();
    }

    [Fact]
    public void AssignmentsEpoch_Decreases_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();
        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(), epoch: 5);

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(), epoch: 4);

        fixture.FailedChecks.Should().Equal("assignments-epoch");
    }

    // In a silent restore, the driver's state is replaced by an older copy without the driver's knowledge.
    [Fact]
    public void AssignmentsEpoch_DecreasesAfterASilentRestore_IsABreachOnceTheDriverHasNoticed()
    {
        var fixture = ContractFixture.WithCollection();
        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(), epoch: 5);
        fixture.RecordSilentRestore();

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(), epoch: 4);
        fixture.ObserveHeartbeat(1, [], epoch: 4);
        fixture.Breaches.Should().BeEmpty();
        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(), epoch: 4);

        fixture.FailedChecks.Should().Equal("assignments-epoch");
    }

    [Fact]
    public void AssignmentsEpoch_Missing_IsABreach()
    {
        var fixture = ContractFixture.WithCollection();

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(), epoch: 0);

        fixture.FailedChecks.Should().Equal("assignments-epoch");
    }

    [Fact]
    public void ShardEpoch_Decreases_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(bootstrap: false, epoch: 3));

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(bootstrap: false, epoch: 2));

        fixture.FailedChecks.Should().Equal("shard-epoch");
    }

    [Fact]
    public void DeletedShard_ListedAtItsOldEpoch_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        fixture.Observe(new DeleteCollectionRequest { Name = "docs" }, new DeleteCollectionResponse { Success = true });

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(bootstrap: false));

        fixture.FailedChecks.Should().Equal("deleted-shard");
    }

    [Fact]
    public void DeletedShard_ListedAtAHigherEpoch_IsAccepted()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        fixture.Observe(new DeleteCollectionRequest { Name = "docs" }, new DeleteCollectionResponse { Success = true });

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(bootstrap: false, epoch: 2));

        fixture.Breaches.Should().BeEmpty();
    }
}
