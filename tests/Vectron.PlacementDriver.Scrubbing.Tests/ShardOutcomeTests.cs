using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests what a scrub tells the driver about a shard.</summary>
public sealed class ShardOutcomeTests
{
    [Theory]
    [InlineData(200, 5, 2)]
    [InlineData(0, 0, 2)]
    [InlineData(200, 0, 0)]
    public void ToRecord_EmptySampleOfAWrittenShard_CountsAsNoComparison(ulong appliedIndex, int sampled, int expectedCheckedCount)
    {
        var shard = new ShardCopies { ShardId = 1, ScrubStart = new ScrubStart { Revision = 1, AppliedIndex = appliedIndex } };
        var copy = new CopyResult(1, 1, "w:1", false, default, sampled, null, [], [], [], null, false, null, 0, 0, false);

        var record = new ShardOutcome(shard, [copy, copy with { WorkerId = 2 }], []).ToRecord();

        record.CheckedWorkerIds.Should().HaveCount(expectedCheckedCount);
    }

    [Fact]
    public void IsUrgent_ForADifference_BecauseItChangesRoutes()
    {
        var copy = new CopyResult(1, 1, "w:1", false, default, 5, 100, [], [], [], null, false, null, 0, 0, false);

        new ShardOutcome(new ShardCopies(), [copy], []).IsUrgent.Should().BeFalse();
        new ShardOutcome(new ShardCopies(), [copy with { DifferingIds = ["a"] }], []).IsUrgent.Should().BeTrue();
    }
}
