using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Waits;

public sealed class GoalWaitTests
{
    private readonly ManualClock clock = new();
    private readonly List<Goal?> askedGoals = [];
    private readonly GoalWait wait;
    private GetProgressResponse answer = new();

    public GoalWaitTests() =>
        wait = new(AskAsync, new Goal { Balanced = true }, clock) { ObstaclePrefix = "stop: ", IdleMessage = "idle" };

    [Theory]
    [InlineData(GoalVerdict.Reached, 0, "idle")]
    [InlineData(GoalVerdict.Withdrawn, 5, "why")]
    [InlineData(GoalVerdict.NeedsOperator, 7, "stop: why")]
    public async Task Verdict_BecomesTheExitCode(GoalVerdict verdict, int code, string message) =>
        (await CheckAsync(second: 0, verdict)).Should().Be(((ExitCode)code, message));

    [Theory]
    [InlineData(GoalVerdict.Pending)]
    [InlineData((GoalVerdict)99)]
    public async Task NothingLeft_WithoutAFinalVerdict_EndsNoWait(GoalVerdict verdict) =>
        (await CheckAsync(second: 0, verdict)).Should().BeNull();

    [Fact]
    public async Task Goal_ReachedAfterWork_HasTheFinalMessage()
    {
        await CheckAsync(second: 0, GoalVerdict.Pending, remaining: 1);

        (await CheckAsync(second: 1, GoalVerdict.Reached)).Should().Be((ExitCode.Done, "done"));
    }

    [Theory]
    [InlineData(0, "done\nnothing changed\n")]
    [InlineData(225, "done\n")]
    public async Task Report_OfARepeatedCommand_SaysNothingChanged_OnlyIfItsWaitSawNoWork(int moves, string expected)
    {
        var result = wait.AddTo(new ChangeCommand.Result("done"));
        await CheckAsync(second: 0, GoalVerdict.Pending, remaining: moves);
        await CheckAsync(second: 1, GoalVerdict.Reached);
        using var output = new StringWriter();

        new ChangeReport("done") { Changed = false, HasSeenWork = result.HasSeenWork() }
            .Render(Terminal.Create(output, isRedirected: true));

        output.ToString().Should().Be(expected);
    }

    [Fact]
    public async Task Verdict_ThatNeedsConfirmation_MustLastWithoutABreak()
    {
        (await CheckAsync(second: 0, GoalVerdict.NeedsOperator, confirmMs: 15_000)).Should().BeNull();
        (await CheckAsync(second: 10, GoalVerdict.Pending)).Should().BeNull();
        (await CheckAsync(second: 20, GoalVerdict.NeedsOperator, confirmMs: 15_000)).Should().BeNull();
        (await CheckAsync(second: 34, GoalVerdict.NeedsOperator, confirmMs: 15_000)).Should().BeNull();

        (await CheckAsync(second: 35, GoalVerdict.NeedsOperator, confirmMs: 15_000)).Should()
            .Be((ExitCode.No, "stop: why"));
    }

    [Fact]
    public async Task NextQuestion_HasTheGoalOfTheLastAnswer()
    {
        await CheckAsync(second: 0, GoalVerdict.Pending);
        var returned = answer.Goal;

        await CheckAsync(second: 1, GoalVerdict.Pending);

        askedGoals.Should().Equal(new Goal { Balanced = true }, returned);
    }

    private Task<(ExitCode Code, string Message)?> CheckAsync(
        int second, GoalVerdict verdict, int remaining = 0, long confirmMs = 0)
    {
        clock.Seconds = second;
        var goal = new Goal { Balanced = true, FollowedMoves = { new GoalMove { ShardId = (ulong)second } } };
        answer = new() { Verdict = verdict, Reason = "why", Remaining = remaining, ConfirmMs = confirmMs, Goal = goal };
        return wait.CheckAsync("done", reportRemaining: _ => { }, CancellationToken.None);
    }

    private Task<GetProgressResponse> AskAsync(Goal? goal, CancellationToken cancellationToken)
    {
        askedGoals.Add(goal);
        return Task.FromResult(answer);
    }
}
