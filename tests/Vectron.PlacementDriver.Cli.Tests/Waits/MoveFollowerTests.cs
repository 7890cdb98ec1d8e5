using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Waits;

/// <summary>Shard 1 moves from worker 1 to worker 4, and each test ends that move in another way.</summary>
public sealed class MoveFollowerTests
{
    private static readonly UpcomingMoves NothingPlanned = new([], IsTruncated: false, new GetSchedulingResponse());

    private readonly ManualClock clock = new();
    private readonly MoveFollower follower;

    public MoveFollowerTests()
    {
        follower = new MoveFollower(_ => Task.FromResult(NothingPlanned), clock);
        Observe([1, 2, 3], new MoveView { Kind = "drain", SourceWorkerId = 1, TargetWorkerId = 4 });
    }

    [Fact]
    public void FinishedMove_IsNotCancelled()
    {
        Observe([2, 3, 4]);

        (follower.HasRunningMoves, follower.CancelledShardIds.Count).Should().Be((false, 0));
    }

    [Fact]
    public void CancelledMove_IsLostOnlyIfItStaysOutOfThePlan()
    {
        var shard = Observe([1, 2, 3]);
        follower.FindLostMove([shard], NothingPlanned).Should().BeNull();

        clock.Seconds = 60;
        follower.FindLostMove([shard], NothingPlanned with { Moves = [new() { ShardId = 1 }] }).Should().BeNull();
        follower.FindLostMove([shard], NothingPlanned with { IsTruncated = true }).Should().BeNull();
        follower.FindLostMove([shard], NothingPlanned).Should().BeNull();

        clock.Seconds = 71;
        follower.FindLostMove([shard], NothingPlanned).Should().Contain("the driver plans no other");
    }

    [Fact]
    public void Rollback_OfAPausedKind_IsLostAtOnce()
    {
        var shard = Observe([1, 2, 3, 4], new MoveView { Kind = "drain", SourceWorkerId = 4 });
        var paused = NothingPlanned with { Scheduling = new() { Pauses = { new SchedulingPause { Kind = "drain" } } } };

        follower.FindLostMove([shard], paused).Should().Contain("drain is paused");
    }

    [Fact]
    public void CancelledMove_ThatIsPlannedAgain_IsForgotten()
    {
        Observe([1, 2, 3], new MoveView { Kind = "drain", SourceWorkerId = 1, TargetWorkerId = 5 });

        (follower.HasRunningMoves, follower.CancelledShardIds.Count).Should().Be((true, 0));
    }

    private ShardView Observe(ulong[] replicas, MoveView? move = null)
    {
        var shard = new ShardView { ShardId = 1, Replicas = { replicas }, Move = move };
        follower.Observe(ClusterPicture.Empty.WithChanges(new StateView { Shards = { shard } }), [shard]);
        return shard;
    }
}
