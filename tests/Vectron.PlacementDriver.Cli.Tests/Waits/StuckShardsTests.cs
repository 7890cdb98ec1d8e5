using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Cli.Tests.Waits;

public sealed class StuckShardsTests
{
    private readonly ManualClock time = new();
    private readonly ShardView[] shards = [new() { ShardId = 1 }, new() { ShardId = 2 }];
    private readonly Dictionary<ulong, string> obstacles = new() { [1] = "No worker.", [2] = "No worker." };
    private readonly StuckShards stuck;

    public StuckShardsTests() =>
        stuck = new((shard, _) => Task.FromResult(obstacles.GetValueOrDefault(shard.ShardId)), time);

    [Fact]
    public async Task AllShardsStuck_EndTheWait_OnlyAfterAWhile()
    {
        (await CheckForAsync(seconds: 15)).Should().BeNull();

        (await CheckForAsync(seconds: 5)).Should().Be("2 shards cannot go on without you. Shard 1: No worker.");
    }

    [Fact]
    public async Task OneShardThatMayGoOn_KeepsTheWaitGoing()
    {
        obstacles.Remove(2);

        (await CheckForAsync(seconds: 600)).Should().BeNull();
    }

    [Fact]
    public async Task CopyThatMayStillBeProven_KeepsTheWaitGoing() =>
        (await CheckForAsync(seconds: 600, ["Empty.", null])).Should().BeNull();

    [Fact]
    public async Task Move_StartsThePatienceAgain()
    {
        await CheckForAsync(seconds: 15);
        shards[0].Move = new MoveView();
        await CheckForAsync(seconds: 1);
        shards[0].Move = null;

        (await CheckForAsync(seconds: 15)).Should().BeNull();
    }

    [Fact]
    public async Task MoveThatCannotRemoveItsSource_EndsTheWait()
    {
        shards[0].Move = new MoveView { Phase = MoveName.Of(MovePhase.RemovalDue) };

        (await CheckForAsync(seconds: 20)).Should().StartWith("2 shards cannot go on without you");
    }

    [Theory]
    [InlineData(false, true, false, true)]
    [InlineData(false, false, false, false)]
    [InlineData(true, true, false, false)]
    [InlineData(true, true, true, true)]
    public void NewCopy_NeedsTheOperator_UnlessItIsSilentOrFillsByItself(
        bool fullSnapshots, bool takesPart, bool marked, bool needsOperator)
    {
        var donor = new CopyDescription { Proven = true, TakesPart = true, FullSnapshots = fullSnapshots };
        CopyDescription copy = new() { Newcomer = true, TakesPart = takesPart, FullSnapshots = true, Marked = marked };

        var obstacle = NewCopies.FindObstacle(new ShardCopies { Copies = { donor, copy } });

        (obstacle is not null).Should().Be(needsOperator);
    }

    private async Task<string?> CheckForAsync(int seconds, string?[]? copyObstacles = null)
    {
        string? verdict = null;
        for (var i = 0; i < seconds && verdict is null; i++)
        {
            time.Seconds++;
            verdict = await stuck.CheckAsync(shards, copyObstacles ?? [], CancellationToken.None);
        }

        return verdict;
    }
}
