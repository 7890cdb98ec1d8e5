namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>
/// Tests the contract checks when another client creates or deletes a collection. The run first asks the driver about
/// the collection, and then checks the assignment list against that answer.
/// </summary>
public sealed class OthersTests
{
    [Fact]
    public void UnknownCollection_ConfirmedByTheDriver_IsAccepted()
    {
        var scene = ContractScene.WithWorkers();

        scene.CollectionsToVerify(1, ContractScene.Docs()).Should().Equal("docs");
        scene.RecordExists().Should().BeTrue();

        scene.CollectionsToVerify(1, ContractScene.Docs()).Should().BeEmpty();
        scene.Beat(1, ContractScene.Docs());
        scene.Breaches.Should().BeEmpty();
    }

    [Fact]
    public void UnknownCollection_NotConfirmedByTheDriver_IsABreach()
    {
        var scene = ContractScene.WithWorkers();

        scene.Beat(1, ContractScene.Docs());

        scene.BrokenChecks.Should().Equal("shard-definition");
    }

    [Fact]
    public void KnownCollection_NeedsNoConfirmation() =>
        ContractScene.WithDocsAndLeaders().CollectionsToVerify(1, ContractScene.Docs(bootstrap: false, leader: 1)).Should().BeEmpty();

    [Fact]
    public void MissingShard_NeedsConfirmationUntilItsCollectionIsKnownToBeDeleted()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var shortenedList = ContractScene.Docs(bootstrap: false, leader: 1);
        shortenedList.RemoveAt(1);

        scene.CollectionsToVerify(1, shortenedList).Should().Equal("docs");
        scene.RecordDeleted();

        scene.CollectionsToVerify(1, shortenedList).Should().BeEmpty();
    }

    [Fact]
    public void MissingShard_OfAnExistingCollection_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var shortenedList = ContractScene.Docs(bootstrap: false, leader: 1);
        shortenedList.RemoveAt(1);
        scene.RecordExists();

        scene.Beat(1, shortenedList);

        scene.BrokenChecks.Should().Equal("assignment-kept");
    }

    [Fact]
    public void HeartbeatSentAfterDeletion_MustGetAHigherShardEpoch()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var before = scene.Retirements;
        scene.RecordDeleted();

        scene.HeartbeatSentAt(before, 1, ContractScene.Docs(bootstrap: false));
        scene.HeartbeatSentAt(scene.Retirements, 1, ContractScene.Docs(bootstrap: false, epoch: 2));
        scene.Breaches.Should().BeEmpty();

        scene.HeartbeatSentAt(scene.Retirements, 2, ContractScene.Docs(bootstrap: false));
        scene.BrokenChecks.Should().Contain("deleted-shard");
    }

    [Fact]
    public void OutdatedAnswerAboutACollection_IsIgnored()
    {
        var scene = ContractScene.WithWorkers();
        scene.RecordExists();

        scene.RecordDeleted(version: 0).Should().BeFalse();

        scene.CollectionsToVerify(1, ContractScene.Docs()).Should().BeEmpty();
    }
}
