using Vectron.PlacementDriver.Cli.Commands.Collections;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

public sealed class OverfullShardTests
{
    [Theory]
    [InlineData("rule move", 1, 4, 3, false)]
    [InlineData("rule move", 4, 0, 3, false)]
    [InlineData("rule move", 1, 4, 2, true)]
    [InlineData("rule move", 1, 5, 3, true)]
    [InlineData("fill-up", 0, 4, 3, true)]
    [InlineData("trim", 1, 0, 3, true)]
    public void FourReplicas_AreSurplus_UnlessAMoveExplainsThem(
        string kind, ulong sourceId, ulong targetId, int factor, bool hasSurplus)
    {
        var move = new MoveView { Kind = kind, SourceWorkerId = sourceId, TargetWorkerId = targetId };
        var view = new ShardView { Replicas = { 1, 2, 3, 4 }, Move = move };

        new OverfullShard(new ShardCopies(), view, factor).HasSurplus.Should().Be(hasSurplus);
    }

    [Theory]
    [InlineData("", false, true)]
    [InlineData("", true, false)]
    [InlineData("it is still catching up", false, false)]
    public void Move_MayAwaitProof_OnlyOfATargetThatHasCaughtUp(string obstacle, bool isProven, bool mayAwaitProof)
    {
        var target = new CopyDescription { WorkerId = 4, Proven = isProven, Obstacle = obstacle };
        var move = new MoveView { SourceWorkerId = 1, TargetWorkerId = 4 };
        var view = new ShardView { Replicas = { 1, 2, 3, 4 }, Move = move };

        new OverfullShard(new() { Copies = { target } }, view, Factor: 3).MayAwaitProof.Should().Be(mayAwaitProof);
    }
}
