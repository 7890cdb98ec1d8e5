using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Tests;

/// <summary>Checks what a node asks before it proposes a command: its feature level and its size.</summary>
public sealed class CommandLimitsTests
{
    private const int BaseBytes = 256;

    [Fact]
    public void CheckFeatureLevel_CommandOfALaterLevel_IsRejectedUnlessItRaisesTheLevel()
    {
        var firstLevel = PlacementSnapshot.Empty;

        new DeleteCollection("docs").CheckFeatureLevel(firstLevel).Should().BeNull();
        new RaiseFeatureLevel(FeatureLevels.Newest).CheckFeatureLevel(firstLevel).Should().BeNull();
        new MarkCopies(1, [1]).CheckFeatureLevel(firstLevel)!.Reason.Should().Be(RejectionReason.FailedPrecondition);
    }

    [Fact]
    public void EstimateBytes_CreateCollection_CountsTheNamesInItsRules()
    {
        var command = new CreateCollection("docs", 4, Distance.Dot);
        var rules = new CollectionPlacement(["gpu"], ["a"], ["bc"]);
        var options = new CollectionOptions(1, 1, rules, DeleteProtected: false, Forced: false);

        command.EstimateBytes().Should().Be(BaseBytes);
        (command with { Options = options }).EstimateBytes().Should().Be(BaseBytes + (3 * "gpu,a,bc,".Length));
    }

    [Fact]
    public void EstimateBytes_MarkCopies_CountsShardIdsAndVectorIds()
    {
        new MarkCopies(1, [1]).EstimateBytes().Should().Be(BaseBytes + 21);
        new MarkCopies(1, [1], ["abc"]).EstimateBytes().Should().Be(BaseBytes + 21 + (6 * "abc,".Length));
    }

    [Fact]
    public void EstimateBytes_RecordScrub_CountsWorkersAndResults()
    {
        const int BytesWithoutResult = BaseBytes + 128 + (3 * 21);
        const int ResultBytes = (3 * 128) + (6 * 3);
        var shard = new ScrubbedShard(1, 1, CheckedWorkerIds: [1, 2], PoorIndexWorkerIds: [2]);
        var result = new ScrubResult(1, 0, [new(1, CopyVerdict.Lacking, 0, "abc")], [new CopyDifference(1, 2)]);

        new RecordScrub([shard]).EstimateBytes().Should().Be(BytesWithoutResult);
        new RecordScrub([shard with { Result = result }]).EstimateBytes().Should().Be(BytesWithoutResult + ResultBytes);
    }
}
