using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Tests the finding for a written shard in which no copy's searches find anything.</summary>
public sealed class EmptyShardTests
{
    private SingleShardFixture fixture = new();

    private Finding? Finding => fixture.State.GetFinding("shards-empty");

    [Theory]
    [InlineData(Level13.MissedIds, true)]
    [InlineData(Level13.MissedIds - 1, false)]
    public void EmptyScrub_IsShownUntilAScrubFindsVectors(int level, bool isShown)
    {
        fixture = new(featureLevel: level);

        FindNothing();
        (Finding is not null).Should().Be(isShown);

        fixture.Scrub();
        Finding.Should().BeNull();
    }

    [Fact]
    public void Confirmation_HoldsUntilTheNextWrite()
    {
        ConfirmAsEmpty();
        FindNothing();
        Finding.Should().BeNull();

        FindNothing(appliedIndex: 151);
        Finding.Should().NotBeNull();

        ConfirmAsEmpty(appliedIndex: 151);
        Finding.Should().BeNull("a second confirmation of the same worker is no mere repeat");
    }

    [Fact]
    public void Confirmation_EndsWhenAScrubFindsVectors()
    {
        ConfirmAsEmpty();
        fixture.Scrub();

        FindNothing();

        Finding.Should().NotBeNull();
    }

    [Fact]
    public void Confirmation_WhoseScrubWasNotRecorded_LeavesTheFinding()
    {
        FindNothing();

        fixture.Cluster.Apply(fixture.CreateConfirmation(1)).IsAccepted.Should().BeTrue();

        Finding.Should().NotBeNull();
    }

    [Fact]
    public void ScrubThatMissesAReplica_KeepsBothTheFindingAndItsConfirmation()
    {
        FindNothing();
        FindNothing(haveAllAnswered: false);
        Finding.Should().NotBeNull();

        ConfirmAsEmpty();
        FindNothing(haveAllAnswered: false);
        FindNothing();
        Finding.Should().BeNull();
    }

    [Fact]
    public void Advice_NamesALiveWorker()
    {
        FindNothing();

        fixture.Cluster.MarkUnhealthy(1);

        Finding!.Advice.Should().Contain("worker confirm 2 --allow-empty");
    }

    private void ConfirmAsEmpty(ulong appliedIndex = 150)
    {
        var confirmation = fixture.CreateConfirmation(1);
        FindNothing(appliedIndex);
        fixture.Cluster.Apply(confirmation).IsAccepted.Should().BeTrue();
    }

    private void FindNothing(ulong appliedIndex = 150, bool haveAllAnswered = true)
    {
        var result = new ScrubResult(fixture.State.Revision, appliedIndex, [], [])
        {
            IsEmpty = haveAllAnswered ? true : null,
        };
        fixture.Cluster.Apply(new RecordScrub([new ScrubbedShard(1, fixture.Shard.Epoch, [], [], result)]))
            .IsAccepted.Should().BeTrue();
    }
}
