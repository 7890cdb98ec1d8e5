using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>A shard moves from worker 1, which is down, to worker 4, whose copy is not proven.</summary>
[Trait("Category", "Long")]
public sealed class DeadSourceTests
{
    private const ulong ShardId = 1;

    [Fact]
    public async Task Scrub_ProvesTheTarget_AndTheSourceLeaves()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots);
        fixture.Docs.Write(20);
        await StrandMoveAsync(fixture);

        (await fixture.ScrubAsync()).Findings.Should().Be("1:unchecked");

        await AwaitShardAsync(fixture, shard => !shard.Replicas.Contains(1UL));
    }

    [Fact]
    public async Task Scrub_MarksATargetThatLacksAVector()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots);
        var id = fixture.Docs.Write(20).First(id => fixture.Docs.GetShardId(id) == ShardId);
        await StrandMoveAsync(fixture);
        fixture.Workers[3].LoseVector(id);

        (await fixture.ScrubAsync("--dry-run")).Findings.Should().Be("1:unchecked 4:lacking");
        (await ConfirmAsync(fixture, "--allow-empty")).ExitCode.Should().Be(5);
    }

    [Fact]
    public async Task Confirm_OfATargetThatRepeatsAnOlderCopy_IsRefused()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots);
        var id = fixture.Docs.Write(20).First(id => fixture.Docs.GetShardId(id) == ShardId);
        await StrandMoveAsync(fixture, olderCopyId: 3);

        // Only worker 2 is without the vector, as if worker 3 had missed its delete and then filled worker 4.
        fixture.Workers[1].LoseVector(id);

        var confirmed = await ConfirmAsync(fixture);

        confirmed.ExitCode.Should().Be(5, "{0}", confirmed);
        confirmed.Errors.Should().Contain("on worker 4 differs from another replica");
        confirmed.Output.Should().Contain("A scrub cannot tell a lost insert from a missed delete");
        (await fixture.GetCopiesAsync()).Should().NotContain(copy => copy.Marked);
        fixture.Replication.Current.Shards[ShardId].Replicas.Should().Contain(1UL);
    }

    [Fact]
    public async Task Confirm_OfAnEmptyShard_NeedsAllowEmptyButNotTheSource()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots);
        fixture.Docs.Delete(fixture.Docs.Write(20));
        await StrandMoveAsync(fixture);

        (await fixture.RunAsync("scrub", "docs")).Output.Should().Contain("Every copy is empty in");
        (await ConfirmAsync(fixture)).Errors.Should().Contain("add --allow-empty");
        var confirmed = await ConfirmAsync(fixture, "--allow-empty");

        confirmed.ExitCode.Should().Be(0, "{0}", confirmed);
        await AwaitShardAsync(fixture, shard => !shard.Replicas.Contains(1UL));
    }

    private static Task<CliRun> ConfirmAsync(LiveWorkersFixture fixture, params string[] arguments) =>
        fixture.RunAsync(["worker", "confirm", "4", "--yes", "--rate", "100000", .. arguments]);

    private static async Task StrandMoveAsync(LiveWorkersFixture fixture, ulong? olderCopyId = null)
    {
        // The long grace period keeps the live source in its group, and the pauses keep other moves away.
        (await fixture.RunAsync("settings", "set", "route_grace_ms=600000")).ExitCode.Should().Be(0);
        (await fixture.RunAsync("scheduling", "pause", "repair")).ExitCode.Should().Be(0);
        (await fixture.RunAsync("scheduling", "pause", "rebalance")).ExitCode.Should().Be(0);
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);

        // The move is refused until the shard's leader has reported its index.
        await Eventually.ResultAsync(
            async () =>
            {
                await fixture.ReportWritesAsync();
                return fixture.Replication.Apply(new MoveReplica(ShardId, 1, 4));
            },
            outcome => outcome.IsAccepted);
        await AwaitShardAsync(fixture, shard => shard.Move is { Phase: MovePhase.RemovalDue });

        await fixture.Workers[0].StopSilentlyAsync();
        await Eventually.ResultAsync(
            () =>
            {
                TakeProofAndMarkSourceDown(fixture, olderCopyId);
                return fixture.GetCopiesAsync();
            },
            copies => copies.Any(copy => copy.DispensableSource));
        await AwaitShardAsync(fixture, shard => shard.LeaderId is not (0 or 1));
    }

    // A concurrent heartbeat can undo this edit, so the caller repeats it until it has held.
    private static void TakeProofAndMarkSourceDown(LiveWorkersFixture fixture, ulong? olderCopyId)
    {
        var state = fixture.Replication.Current;
        var source = state.Workers[1] with { Healthy = false, DownSinceUnixMs = state.ClockUnixMs };
        CopyRecord[] gaps = olderCopyId is { } id ? [new CopyRecord(id, CopyReason.Gap, state.Revision)] : [];
        var shard = state.Shards[ShardId] with
        {
            Move = state.Shards[ShardId].Move! with { SentVectors = false },
            CopyRecords = [.. gaps, new CopyRecord(4, CopyReason.Late, state.Revision)],
        };
        fixture.Replication.Restore(
            state with { Workers = state.Workers.SetItem(1, source), Shards = state.Shards.SetItem(ShardId, shard) });
    }

    private static Task<Shard> AwaitShardAsync(LiveWorkersFixture fixture, Func<Shard, bool> condition) =>
        Eventually.ResultAsync(
            () => Task.FromResult(fixture.Replication.Current.Shards[ShardId]), shard => condition(shard));
}
