using System.Text.Json;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Waits;

/// <summary>
/// Every <c>--wait</c> exits with 0 at its goal, with 5 after a cancellation, and with 8 while it is blocked. Workers 1
/// to 3 hold both shards of <c>docs</c>, and worker 4 is the only possible target.
/// </summary>
public sealed class WaitTests
{
    private const string CancelMoves = "cancel all moves";

    // Two waits have no cancellation, because neither a deletion nor a rollback can be undone.
    private static readonly Dictionary<string, Scenario> Scenarios = new()
    {
        ["worker drain"] = new("1", state => state.Workers[1].Shards.IsEmpty, "worker undrain 1"),
        ["worker decommission"] = new("1", state => state.FindWorker(1) is null, "worker undrain 1"),
        ["pools add"] = new("large 1", state => state.Workers[1].Shards.IsEmpty, "pools remove 1"),
        ["pools remove"] = new("1", state => state.Workers[1].Shards.IsEmpty, "pools add large 1 --force"),
        ["worker disk-lost"] = new(
            "1 --yes", state => IsSettled(state, [2, 3, 4]), "scheduling pause repair", "worker disk-lost 4 --yes"),
        ["worker maintenance"] = new("1 10m", state => state.Workers[1].IsInMaintenance, "worker maintenance 1 0"),
        ["moves start"] = new("1 --from 1 --to 4", HasMoved, CancelMoves),
        ["moves cancel"] = new("1 --yes", state => IsSettled(state, [1, 2, 3])),
        ["plan apply"] = new("HASH", HasMoved, CancelMoves),
        ["rebalance"] = new("", HasMoved, "scheduling pause rebalance", CancelMoves),
        ["placement set"] = new(
            "docs --replication-factor 4 --force",
            state => IsSettled(state, [1, 2, 3, 4]),
            "scheduling pause repair",
            CancelMoves),
        ["collections create"] = new(
            "notes --dimension 4",
            state => state.Shards.Values.All(shard => shard.LeaderId != 0),
            "collections delete notes --yes"),
        ["collections delete"] = new("docs --yes", state => state.Shards.Count == 0),
    };

    public enum Ending
    {
        Success = 0,
        Cancelled = 5,
        Blocked = 8,
    }

    public static IEnumerable<object[]> Runs =>
        from scenario in Scenarios
        from ending in Enum.GetValues<Ending>()
        where ending != Ending.Cancelled || scenario.Value.Cancellation.Length > 0
        select new object[] { scenario.Key, ending };

    // "freeze leave" waits before its change, and not after it: see ObstacleWaitTests.
    // The other two need workers that hold vectors: see RepairCommandTests and SplitCommandTests.
    [Fact]
    public void EveryCommandThatWaits_HasAScenario() => CommandPaths.All
        .Where(entry => entry.Value.Options.Any(option => option.Name == "--wait"))
        .Select(entry => entry.Key)
        .Should().BeEquivalentTo(Scenarios.Keys.Concat(["freeze leave", "repair", "collections split"]));

    [Theory]
    [MemberData(nameof(Runs))]
    [Trait("Category", "Long")]
    public async Task Wait_EndsWithTheCodeOfWhatHappened(string command, Ending ending)
    {
        var scenario = Scenarios[command];
        await using var fixture = await StartAsync();
        var line = await PrepareAsync(fixture, command, isBlocked: ending != Ending.Success);
        if (ending == Ending.Cancelled && command is ("worker disk-lost" or "placement set"))
        {
            // The driver starts these moves a moment later. Start one now, so that the wait's first state shows it.
            await RunAsync(fixture, line);
            await Eventually.ResultAsync(
                () => Task.FromResult(fixture.Replication.Current.MovingShards.Count), count => count > 0);
        }

        var limit = ending == Ending.Blocked ? "3s" : "30s";
        var waiting = await StartWaitingAsync(fixture, $"{line} --wait --wait-timeout {limit}");
        if (ending == Ending.Cancelled)
        {
            await CancelAsync(fixture, scenario.Cancellation);
        }
        else if (command == "moves cancel")
        {
            // The long wait has kept the move from finishing, and would also hold up its rollback.
            await Eventually.ResultAsync(
                () => Task.FromResult(fixture.Replication.Current), state => state.Shards[1].Move?.TargetId == 0);
            await RunAsync(fixture, "settings set catch_up_wait_ms=1s");
        }

        var run = await waiting;
        run.ExitCode.Should().Be((int)ending, $"{run}\n{await RunAsync(fixture, "moves")}");
        if (ending == Ending.Success)
        {
            scenario.IsReached(fixture.Replication.Current).Should().BeTrue(run.ToString());
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Drain_SurvivesACancelledMove()
    {
        await using var fixture = await StartAsync();
        await fixture.Workers[3].StopSilentlyAsync();
        var waiting = RunAsync(fixture, "worker drain 1 --wait");
        await Eventually.ResultAsync(() => RunAsync(fixture, "moves cancel 1 --yes"), run => run.ExitCode == 0);

        await fixture.Workers[3].StartAsync();
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);

        (await waiting).ExitCode.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DiskLost_RepeatedAfterACancelledRepair_StillCountsTheShardThatTheWorkerHasLeft()
    {
        await using var fixture = await StartAsync();
        var line = await PrepareAsync(fixture, "worker disk-lost", isBlocked: true);
        await RunAsync(fixture, line);
        await Eventually.ResultAsync(
            () => Task.FromResult(fixture.Replication.Current.Shards.Values.Select(shard => shard.Move?.Phase)),
            phases => phases.Contains(MovePhase.Starting));
        await CancelAsync(fixture, Scenarios["worker disk-lost"].Cancellation);
        await Eventually.ResultAsync(
            () => Task.FromResult(fixture.Replication.Current.MovingShards.Count), count => count == 0);
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);

        var run = await RunAsync(fixture, $"{line} --wait --wait-timeout 3s");

        run.ExitCode.Should().Be(8, run.ToString());
        run.Output.Should().Contain("2 left");
    }

    [Theory]
    [InlineData("--replication-factor 5 --force", "scheduling pause repair")]
    [InlineData("--require gpu --force", "scheduling resume rebalance")]
    [Trait("Category", "Long")]
    public async Task PlacementSet_WhenNoWorkerCanMeetTheRules_NeedsTheOperator(string rules, string first)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots);
        await RunAsync(fixture, first);

        var run = await RunAsync(fixture, $"placement set docs {rules} --wait");

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().ContainAll("2 shards cannot go on without you", "No eligible worker")
            .And.NotContain("have finished");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Rebalance_PausedBetweenItsMoves_WaitsOn()
    {
        await using var fixture = await StartAsync();
        await RunAsync(fixture, "settings set max_moves=1");
        var line = await PrepareAsync(fixture, "rebalance", isBlocked: false);
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);
        var waiting = await StartWaitingAsync(fixture, $"{line} --wait --wait-timeout 20s");

        await RunAsync(fixture, "scheduling pause rebalance");

        var run = await waiting;
        run.ExitCode.Should().Be(8, run.ToString());
        run.Output.Should().Contain("balancing moves: 0 left");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task PlacementSet_OutlastsAPause()
    {
        const string Line = "placement set docs --replication-factor 4 --force";
        await using var fixture = await StartAsync();
        await RunAsync(fixture, "scheduling pause repair");
        var paused = await RunAsync(fixture, $"{Line} --wait --wait-timeout 3s");
        paused.ExitCode.Should().Be(8, paused.ToString());
        var waiting = await StartWaitingAsync(fixture, $"{Line} --wait --wait-timeout 50s");

        await RunAsync(fixture, "scheduling resume repair");

        var run = await waiting;
        run.ExitCode.Should().Be(0, run.ToString());
        fixture.Replication.Current.Workers[4].Shards.Should().NotBeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Drain_WhenItsOnlyTargetIsRetired_NeedsTheOperator()
    {
        await using var fixture = await StartAsync();
        await RunAsync(fixture, "scheduling pause drain");
        var waiting = await StartWaitingAsync(fixture, "worker drain 1 --wait");

        await CancelAsync(fixture, ["worker disk-lost 4 --yes"]);

        var run = await waiting;
        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().ContainAll("do not stop worker 1", "No eligible worker");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DiskLost_WhenTheNewCopiesMayBeEmpty_NeedsTheOperator_EvenAfterTheRepair()
    {
        await using var fixture = await StartAsync(kindOfHosts: WorkerKind.Today);
        fixture.Docs.Write(LiveWorkersFixture.WritesToForceCompaction);
        await fixture.ReportWritesAsync();
        await fixture.Workers[0].StopAsync();
        await RunAsync(fixture, "worker disk-lost 1 --yes");
        await WaitForShardsAsync(fixture, shard => shard.Move is null && shard.Replicas.Contains(4UL), count: 2);

        var run = await RunAsync(fixture, "worker disk-lost 1 --yes --wait");

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().Contain("The new copy on worker 4 may be empty").And.NotContain("are replaced");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DiskLost_RepeatedWithoutASpareWorker_WaitsForTheShardsThatTheWorkerHasLeft()
    {
        await using var fixture = await StartAsync();
        await RunAsync(fixture, "settings set catch_up_wait_ms=1h");
        await RunAsync(fixture, await PrepareAsync(fixture, "worker disk-lost", isBlocked: true));
        await WaitForShardsAsync(fixture, shard => !shard.Replicas.Contains(1UL), count: 1);
        await RunAsync(fixture, "worker disk-lost 4 --yes");
        await WaitForShardsAsync(fixture, shard => shard is { Move: null, Replicas.Length: 2 }, count: 1);

        var repeated = await RunAsync(fixture, "worker disk-lost 1 --yes --wait --wait-timeout 3s");

        repeated.ExitCode.Should().Be(8, repeated.ToString());
        repeated.Output.Should().Contain("2 left").And.NotContain("are replaced");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DiskLost_RepeatedWhileUnrelatedShardsAreShort_Succeeds()
    {
        await using var fixture = await StartAsync();
        await RunAsync(fixture, "worker disk-lost 4 --yes");
        await RunAsync(fixture, "placement set docs --replication-factor 4 --force");

        var run = await RunAsync(fixture, "worker disk-lost 4 --yes --wait --wait-timeout 30s");

        run.ExitCode.Should().Be(0, run.ToString());
        run.Output.Should().Contain("its replicas are replaced");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DiskLost_RepeatedAfterAnotherMemberHasLeft_SaysWhatIsShort()
    {
        await using var fixture = await StartAsync();
        (await RunAsync(fixture, "worker drain 1 --wait")).ExitCode.Should().Be(0);
        await RunAsync(fixture, "worker disk-lost 1 --yes");
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);
        await fixture.Workers[4].StopSilentlyAsync();
        await fixture.Workers[1].StopAsync();
        await RunAsync(fixture, "worker disk-lost 2 --yes");
        await WaitForShardsAsync(fixture, shard => !shard.Replicas.Contains(2UL), count: 1);
        await RunAsync(fixture, "worker disk-lost 5 --yes");
        await WaitForShardsAsync(fixture, shard => shard.Move is null, count: 2);

        var run = await RunAsync(fixture, "worker disk-lost 1 --yes --wait");

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().ContainAll("cannot go on without you", "No eligible").And.NotContain("are replaced");
    }

    [Theory]
    [InlineData("scheduling pause rebalance", CancelMoves)]
    [InlineData("placement set docs --clear require")]
    [InlineData("collections delete docs --yes")]
    [Trait("Category", "Long")]
    public async Task PlacementSet_RepeatedDuringItsMoves_NoticesACancellation(params string[] cancellation)
    {
        const string Line = "placement set docs --require full_snapshots --force";
        await using var fixture = await StartAsync(kindOfHosts: WorkerKind.Today);
        await RunAsync(fixture, "settings set catch_up_wait_ms=1h");
        await RunAsync(fixture, Line);
        await RunAsync(fixture, "scheduling resume rebalance");
        await WaitForShardsAsync(fixture, shard => shard.Replicas.Length == 4, count: 1);

        var waiting = await StartWaitingAsync(fixture, $"{Line} --wait --wait-timeout 30s");
        await CancelAsync(fixture, cancellation);

        var run = await waiting;
        run.ExitCode.Should().Be(5, run.ToString());
        run.Output.Should().NotContainAny("surplus", "scrub");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task PlacementSet_WithARetiredMemberAndNoSpareWorker_NeedsTheOperator()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.Workers[2].StopAsync();
        await RunAsync(fixture, "worker disk-lost 3 --yes");

        var run = await RunAsync(fixture, "placement set docs --replication-factor 3 --force --wait --wait-timeout 2m");

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().Contain("2 shards cannot go on without you");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task StartedMove_WhoseCopyMayBeEmpty_NeedsTheOperator_InEveryWaitForIt()
    {
        const string Wait = "--yes --wait --wait-timeout 2m";
        await using var fixture = await StartAsync(kindOfHosts: WorkerKind.Today);

        // The driver moves such a shard only while it knows of no write, so the target is held back until then.
        await fixture.Workers[3].StopSilentlyAsync();
        var move = await StartWaitingAsync(fixture, $"moves start 1 --from 1 --to 4 {Wait}");
        var drain = await StartWaitingAsync(fixture, $"worker drain 1 {Wait}");
        fixture.Docs.Write(LiveWorkersFixture.WritesToForceCompaction);
        await fixture.ReportWritesAsync();
        await fixture.Workers[3].StartAsync();
        await RunAsync(fixture, "scheduling resume rebalance");

        var runs = await Task.WhenAll(move, drain, RunAsync(fixture, $"rebalance {Wait}"));

        runs.Should().AllSatisfy(run =>
        {
            run.ExitCode.Should().Be(7, run.ToString());
            run.Output.Should().ContainAll("cannot go on without you", "on worker 4 is not known");
        });
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task PlanApply_WhenAMarkKeepsTheSource_SaysThatTheMoveWasRolledBack()
    {
        await using var fixture = await StartAsync();
        await RunAsync(fixture, "settings set catch_up_wait_ms=1h");
        var line = await PrepareAsync(fixture, "plan apply", isBlocked: false);
        var waiting = await StartWaitingAsync(fixture, $"{line} --wait --wait-timeout 2m");
        await WaitForShardsAsync(fixture, shard => shard.Move?.Phase == MovePhase.CatchingUp, count: 1);
        var shard = fixture.Replication.Current.Shards.Values.Single(each => each.Move is not null);
        var bystanderId = shard.Replicas.First(id => id != shard.Move!.SourceId && id != shard.Move.TargetId);

        fixture.Replication.Apply(new MarkCopies(bystanderId, [shard.Id], VectorIds: null));
        await RunAsync(fixture, "settings set catch_up_wait_ms=1s");

        var run = await waiting;
        run.ExitCode.Should().Be(5, run.ToString());
        run.ToString().Should().Contain($"the move of shard {shard.Id} was cancelled");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Rebalance_WhenNoReplicaCanMove_NeedsTheOperator_ButOnlyItsWaitSaysSo()
    {
        await using var fixture = await StartAsync(kindOfHosts: WorkerKind.Today);
        fixture.Docs.Write(LiveWorkersFixture.WritesToForceCompaction);
        await fixture.ReportWritesAsync();
        await RunAsync(fixture, "scheduling resume rebalance");

        var run = await RunAsync(fixture, "rebalance --wait --wait-timeout 2m");

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().ContainAll("balancing cannot go on without you", "no replica can move");
        (await RunAsync(fixture, "rebalance")).ExitCode.Should().Be(0);
    }

    private static Task<int> WaitForShardsAsync(LiveWorkersFixture fixture, Func<Shard, bool> isWanted, int count) =>
        Eventually.ResultAsync(
            () => Task.FromResult(fixture.Replication.Current.Shards.Values.Count(isWanted)), found => found >= count);

    private static async Task<LiveWorkersFixture> StartAsync(WorkerKind kindOfHosts = WorkerKind.FullSnapshots)
    {
        var time = new SkippingClock();
        var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: kindOfHosts, time: time);
        await RunAsync(fixture, "scheduling pause rebalance");
        await RunAsync(fixture, "settings set catch_up_wait_ms=1s catch_up_idle_ms=1s newcomer_wait_ms=0");
        await RunAsync(fixture, "settings set route_grace_ms=2s");
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);

        // A new leader starts no move for half a minute.
        for (var i = 0; i < 7; i++)
        {
            time.Skip(TimeSpan.FromSeconds(5));
            await fixture.Workers.SendHeartbeatsAsync();
        }

        return fixture;
    }

    // Returns the command line. Workers that stop silently block a change, because the driver still counts on them.
    private static async Task<string> PrepareAsync(LiveWorkersFixture fixture, string command, bool isBlocked)
    {
        var line = $"{command} {Scenarios[command].Arguments}";
        switch (command)
        {
            case "worker maintenance":
                return $"{line} --route-ttl {(isBlocked ? "5m" : "10ms")}";
            case "worker disk-lost":
                await fixture.Workers[0].StopAsync();
                break;
            case "pools remove":
                await RunAsync(fixture, "pools add large 1 2 3 4 --force");
                await RunAsync(fixture, "placement set docs --pool large");
                goto case "rebalance";
            case "pools add":
            case "rebalance":
                // Only an operator's request or a rule may use the newcomer.
                await RunAsync(fixture, "settings set newcomer_wait_ms=1h");
                await RunAsync(fixture, "scheduling resume rebalance");
                break;
            case "plan apply":
                var plan = JsonElement.Parse((await RunAsync(fixture, "plan -o json")).Output);
                line = $"{command} {plan.GetProperty("hash")}";
                break;
            case "moves cancel":
                await RunAsync(fixture, "settings set catch_up_wait_ms=1h");
                await RunAsync(fixture, "moves start 1 --from 1 --to 4");
                await Eventually.ResultAsync(fixture.GetCopiesAsync, copies => copies.Any(copy => copy.WorkerId == 4));
                break;
            default:
                break;
        }

        if (isBlocked)
        {
            var needsTarget = command is not ("moves cancel" or "collections create" or "collections delete");
            foreach (var worker in fixture.Workers.All.Where(worker => worker.Id == 4 || !needsTarget))
            {
                await worker.StopSilentlyAsync();
            }
        }

        return line;
    }

    // Returns the run as soon as it has shown its first progress, or has ended.
    private static async Task<Task<CliRun>> StartWaitingAsync(LiveWorkersFixture fixture, string line)
    {
        var words = SplitWords($"{line} --address {fixture.Address} --timeout 1m");
        var progress = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var run = InProcessCli.CaptureAsync(() => CommandTree.RunAsync(words), NoteProgress);
        await Task.WhenAny(progress.Task, run);
        return run;

        void NoteProgress(string text)
        {
            if (text.EndsWith(" left", StringComparison.Ordinal))
            {
                progress.TrySetResult();
            }
        }
    }

    private static async Task CancelAsync(LiveWorkersFixture fixture, string[] steps)
    {
        foreach (var step in steps)
        {
            var lines = step == CancelMoves
                ? fixture.Replication.Current.MovingShards.Select(id => $"moves cancel {id} --yes")
                : [step];
            foreach (var line in lines)
            {
                var run = await RunAsync(fixture, line);
                run.ExitCode.Should().Be(0, run.ToString());
            }
        }
    }

    private static bool IsSettled(PlacementSnapshot state, ulong[] workerIds) =>
        state.Shards.Values.All(shard => shard.Move is null && shard.Replicas.Order().SequenceEqual(workerIds));

    private static bool HasMoved(PlacementSnapshot state) =>
        state.MovingShards.Count == 0 && state.Workers[4].Shards.Count == 1;

    private static Task<CliRun> RunAsync(LiveWorkersFixture fixture, string line) =>
        fixture.RunAsync(SplitWords(line));

    private static string[] SplitWords(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private sealed record Scenario(
        string Arguments, Func<PlacementSnapshot, bool> IsReached, params string[] Cancellation);
}
