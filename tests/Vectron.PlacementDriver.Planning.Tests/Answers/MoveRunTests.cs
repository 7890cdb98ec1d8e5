using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

public sealed class MoveRunTests
{
    [Fact]
    public void Drain_RightAfterOtherMoves_StartsAtZero() => CountAt(
        second: 13, (0, MessageCode.MoveBegun, 1), (10, MessageCode.MoveCompleted, 1),
        (12, MessageCode.WorkerDraining, 0)).Should().Be(0);

    [Fact]
    public void MovesBeforeAPause_DoNotCount() => CountAt(
        second: 75, (0, MessageCode.MoveBegun, 1), (10, MessageCode.MoveCompleted, 1),
        (60, MessageCode.MoveBegun, 2), (70, MessageCode.MoveCompleted, 2)).Should().Be(1);

    [Fact]
    public void LongRun_CountsEveryCompletedMove() => CountAt(
        second: 3_005, (0, MessageCode.MoveBegun, 1), (900, MessageCode.MoveCompleted, 1),
        (905, MessageCode.MoveBegun, 2), (2_000, MessageCode.MoveGivenUp, 2),
        (2_005, MessageCode.MoveBegun, 3), (3_000, MessageCode.MoveCompleted, 3)).Should().Be(2);

    private static int CountAt(int second, params (int Second, MessageCode Code, ulong ShardId)[] events)
    {
        var entries = events.Select(each =>
            new HistoryEntry(1, each.Second * 1_000, HistorySubject.Move, 0, each.ShardId, "", each.Code.With()));
        var state = PlacementSnapshot.Empty with
        {
            ClockUnixMs = second * 1_000,
            History = HistoryLedger.Of([.. entries]),
        };
        return MoveRun.CountCompleted(state);
    }
}
