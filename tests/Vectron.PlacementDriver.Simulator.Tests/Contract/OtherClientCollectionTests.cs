namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>
/// Tests how the contract checks handle a collection that another client creates or deletes. The simulator first asks
/// the driver about the collection, and then checks the assignment list against the response.
/// </summary>
public sealed class OtherClientCollectionTests
{
    [Fact]
    public void UnknownCollection_ConfirmedByTheDriver_IsAccepted()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.GetCollectionsToVerify(1, ContractFixture.CreateAssignments()).Should().Equal("docs");
        fixture.TryRecordExists().Should().BeTrue();

        fixture.GetCollectionsToVerify(1, ContractFixture.CreateAssignments()).Should().BeEmpty();
        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments());
        fixture.Breaches.Should().BeEmpty();
    }

    [Fact]
    public void UnknownCollection_NotConfirmedByTheDriver_IsABreach()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments());

        fixture.FailedChecks.Should().Equal("shard-definition");
    }

    [Fact]
    public void KnownCollection_NeedsNoConfirmation() =>
        ContractFixture.WithCollectionAndLeaders().GetCollectionsToVerify(1, ContractFixture.CreateAssignments(bootstrap: false, leader: 1)).Should().BeEmpty();

    [Fact]
    public void MissingShard_NeedsConfirmationUntilItsCollectionIsKnownToBeDeleted()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var shortenedList = ContractFixture.CreateAssignments(bootstrap: false, leader: 1);
        shortenedList.RemoveAt(1);

        fixture.GetCollectionsToVerify(1, shortenedList).Should().Equal("docs");
        fixture.TryRecordDeleted();

        fixture.GetCollectionsToVerify(1, shortenedList).Should().BeEmpty();
    }

    [Fact]
    public void MissingShard_OfAnExistingCollection_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var shortenedList = ContractFixture.CreateAssignments(bootstrap: false, leader: 1);
        shortenedList.RemoveAt(1);
        fixture.TryRecordExists();

        fixture.ObserveHeartbeat(1, shortenedList);

        fixture.FailedChecks.Should().Equal("assignment-kept");
    }

    [Fact]
    public void Heartbeat_SentAfterCollectionDeletion_MustReceiveAHigherShardEpoch()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var deletionCountBefore = fixture.DeletionCount;
        fixture.TryRecordDeleted();

        fixture.ObserveDelayedHeartbeat(deletionCountBefore, 1, ContractFixture.CreateAssignments(bootstrap: false));
        fixture.ObserveDelayedHeartbeat(fixture.DeletionCount, 1, ContractFixture.CreateAssignments(bootstrap: false, epoch: 2));
        fixture.Breaches.Should().BeEmpty();

        fixture.ObserveDelayedHeartbeat(fixture.DeletionCount, 2, ContractFixture.CreateAssignments(bootstrap: false));
        fixture.FailedChecks.Should().Contain("deleted-shard");
    }

    [Fact]
    public void RecordDeleted_OutdatedResponse_IsIgnored()
    {
        var fixture = ContractFixture.WithWorkers();
        fixture.TryRecordExists();

        fixture.TryRecordDeleted(version: 0).Should().BeFalse();

        fixture.GetCollectionsToVerify(1, ContractFixture.CreateAssignments()).Should().BeEmpty();
    }
}
