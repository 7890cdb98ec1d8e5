using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>A scrub finds that the index of worker 2 is poor, and misses the vector "old".</summary>
public sealed class MissedVectorTests
{
    private static readonly MissedVector Old = new(2, "old");

    private SingleShardFixture fixture = new();

    public MissedVectorTests() => Record(poorIds: [2], missed: [Old]);

    private (bool IsPoor, string? MissedId) Index =>
        (fixture.State.GetReplica(fixture.Shard, 2).HasPoorIndex, fixture.Shard.FindMissedId(2));

    [Fact]
    public void Finding_OutlastsScrubsThatDoNotSettleItsVector()
    {
        Record();
        Record(poorIds: [2]);
        Record(poorIds: [2], missed: [new(2, "other")]);
        Record(settled: [new(2, "other"), new(1, "old")]);

        Index.Should().Be((true, "old"));
        fixture.RouteTargets.Should().Equal(1, 3);
        fixture.Cluster.Apply(fixture.CreateConfirmation(2)).Reason.Should().Be(RejectionReason.FailedPrecondition);
    }

    [Fact]
    public void Finding_EndsWithItsVector_AndLeavesOtherFindings()
    {
        Record(poorIds: [2, 3], missed: [new(3, "old")]);

        Record(settled: [Old]);

        Index.Should().Be((false, null));
        fixture.Shard.FindMissedId(3).Should().Be("old");
        fixture.RouteTargets.Should().Equal(1, 2);
    }

    [Fact]
    public void SettledVector_OfAnIndexThatIsStillPoor_IsReplaced()
    {
        Record(poorIds: [2], missed: [new(2, "next")], settled: [Old]);

        Index.Should().Be((true, "next"));
    }

    [Fact]
    public void Finding_WithoutAVector_EndsWithTheNextGoodIndex()
    {
        Record(poorIds: [2], settled: [Old]);
        Index.Should().Be((true, null));

        Record();

        Index.Should().Be((false, null));
    }

    [Fact]
    public void EmptySample_CanEndAndBeginAFinding()
    {
        var result = new ScrubResult(fixture.State.Revision, 150, [], []) { IsEmpty = true };
        var scrubbed = new ScrubbedShard(1, fixture.Shard.Epoch, [], [], result);

        fixture.Cluster.Apply(new RecordScrub([scrubbed.WithMisses([new(3, "a")], [Old])]));

        fixture.Shard.GetPoorIndexWorkerIds().Should().Equal(3);
    }

    [Fact]
    public void Vector_LeavesWithItsCopy() => fixture.Shard.WithoutCopy(2).MissedVectors.Should().BeNull();

    [Fact]
    public void Vector_OfAWorkerWithoutAReplica_IsIgnored()
    {
        Record(missed: [new(4, "a"), new(99, "b")]);

        fixture.Shard.MissedVectors!.Value.Should().Equal(Old);
    }

    [Fact]
    public void Vector_OfAWorkerThatWasConfirmedDuringTheScrub_IsIgnored()
    {
        var result = new ScrubResult(fixture.State.Revision, 150, [], []);
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).IsAccepted.Should().BeTrue();

        var scrubbed = new ScrubbedShard(1, fixture.Shard.Epoch, [3], [3], result) { MissedVectors = [new(3, "a")] };
        fixture.Cluster.Apply(new RecordScrub([scrubbed]));

        fixture.Shard.GetPoorIndexWorkerIds().Should().Equal(2);
    }

    [Fact]
    public void OddId_SurvivesASnapshot()
    {
        var id = "\0\n\"'\\{0}<\u202e\U0001F600".PadRight(MissingVector.MaxIdLength);
        Record(missed: [new(3, id)]);

        var read = SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(fixture.State)));

        read.Shards[1].FindMissedId(3).Should().Be(id);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(MissingVector.MaxIdLength + 1)]
    public void Id_OfABadLength_IsInvalid(int length)
    {
        var scrubbed = new ScrubbedShard(1, 1, [], []) { SettledVectors = [new(2, new string('a', length))] };

        new RecordScrub([scrubbed]).Validate().Should().Be("a vector id is empty or too long");
    }

    [Fact]
    public void Finding_AtLevel12_HasNoVector()
    {
        fixture = new(featureLevel: Level13.MissedIds - 1);
        Record(poorIds: [2]);
        Index.Should().Be((true, null));

        Record();

        Index.Should().Be((false, null));
        new RecordScrub([new ScrubbedShard(1, 1, [], []) { MissedVectors = [Old] }])
            .GetRequiredFeatureLevel().Should().Be(Level13.MissedIds);
    }

    private void Record(ulong[]? poorIds = null, MissedVector[]? missed = null, MissedVector[]? settled = null)
    {
        var scrubbed = new ScrubbedShard(1, fixture.Shard.Epoch, [1, 2, 3], [.. poorIds ?? []])
            .WithMisses([.. missed ?? []], [.. settled ?? []]);
        fixture.Cluster.Apply(new RecordScrub([scrubbed])).IsAccepted.Should().BeTrue();
    }
}
