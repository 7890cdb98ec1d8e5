using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>What an operator is told about a worker that can return to a shard.</summary>
public sealed class ReturningWorkerTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task MovesCancel_AfterTheTargetHasJoined_DoesNotSayThatItCannotReturn()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots);
        await fixture.RunAsync("scheduling", "pause", "rebalance");
        await fixture.RunAsync("settings", "set", "catch_up_wait_ms=1h");
        fixture.Workers.SupportRejoin = true;
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);
        var shardId = $"{(await fixture.GetShardsAsync())[0].ShardId}";
        await Eventually.ResultAsync(
            () => fixture.RunAsync("moves", "start", shardId, "--from", "1", "--to", "4", "--yes"),
            run => run.ExitCode == 0);
        await Eventually.ResultAsync(fixture.GetCopiesAsync, copies => copies.Any(copy => copy.WorkerId == 4));

        var cancelled = await fixture.RunAsync("moves", "cancel", shardId, "--yes");

        cancelled.Output.Should().Contain("is being rolled back").And.Contain("Its new copy will be deleted");
        cancelled.Errors.Should().NotContain("never");
    }
}
