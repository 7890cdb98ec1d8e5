using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>Per-collection options, delete protection and manual moves.</summary>
public sealed class ManualChangeTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Collection_WithOptionsAndProtection_UsesTheOptionsAndCannotBeDeleted()
    {
        await using var fixture = await LiveWorkersFixture.StartAsync();
        string[] createCommand = ["collections", "create", "kept", "--dimension", "4"];

        (await fixture.RunAsync([.. createCommand, "--use-zone", "moon"])).Errors.Should().Contain("its rules allow only 0 of the 3 eligible workers");
        (await fixture.RunAsync([.. createCommand, "--shards", "0"])).ExitCode.Should().Be(2);
        (await fixture.RunAsync([.. createCommand, "--shards", "5", "--replication-factor", "1", "--avoid-zone", "moon", "--protect"])).ExitCode.Should().Be(0);

        var status = await fixture.Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "kept" });
        status.Value.Shards.Should().HaveCount(5).And.OnlyContain(shard => shard.Replicas.Count == 1);
        (await fixture.RunAsync("placement", "show", "kept")).Output.Should().Contain("moon");
        (await fixture.RunAsync("collections")).Output.Should().Contain("protected");
        (await fixture.RunAsync("collections", "delete", "kept", "--yes")).ExitCode.Should().Be(5);
        foreach (var (verb, name) in ((string, string)[])[("protect", "docs"), ("unprotect", "kept")])
        {
            await fixture.ShouldMatchGoldenAsync($"collections-{verb}-dry-run", "collections", verb, name, "--dry-run");
            await fixture.ShouldMatchGoldenAsync($"collections-{verb}", "collections", verb, name);
            await fixture.ShouldMatchGoldenAsync($"collections-{verb}-json", "collections", verb, name, "-o", "json");
        }

        (await fixture.RunAsync("collections", "delete", "kept", "--yes")).ExitCode.Should().Be(0);
        (await fixture.RunAsync("collections", "delete", "docs", "--yes")).ExitCode.Should().Be(5);
        await Eventually.TrueAsync(
            () => Task.FromResult(fixture.Log.Contains("CollectionService/SetDeleteProtection", StringComparison.Ordinal)), () => "the protection change should appear in the audit log");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ManualMove_CanBeCancelledBeforeAndAfterTheTargetJoins()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("scheduling", "pause", "rebalance");
        var target = (await fixture.Workers.AddAsync(1))[0];
        await target.StopAsync();

        await fixture.ShouldMatchGoldenAsync("moves-start-dry-run", "moves", "start", "1", "--from", "1", "--to", "4", "--dry-run");
        await fixture.ShouldMatchGoldenAsync("moves-start", "moves", "start", "1", "--from", "1", "--to", "4");
        (await fixture.RunAsync("moves", "cancel", "1", "--dry-run")).Output.Should().Contain("an operator cancelled it");
        await fixture.ShouldMatchGoldenAsync("moves-cancel", "moves", "cancel", "1");
        await fixture.ShouldMatchGoldenAsync("moves-start-json", "moves", "start", "2", "--from", "1", "--to", "4", "-o", "json");
        await fixture.ShouldMatchGoldenAsync("moves-cancel-json", "moves", "cancel", "2", "-o", "json");
        await fixture.ShouldMatchGoldenAsync("moves-cancel-dry-run", "moves", "cancel", "2", "--dry-run");

        await fixture.Workers.AddAsync(1);
        await fixture.RunAsync("settings", "set", "catch_up_wait_ms=1h");
        (await fixture.RunAsync("moves", "start", "1", "--from", "1", "--to", "5", "--wait", "--wait-timeout", "10ms")).ExitCode.Should().Be(8);
        await Eventually.ResultAsync(fixture.GetCopiesAsync, copies => copies.Any(copy => copy.WorkerId == 5));
        (await fixture.RunAsync("moves", "cancel", "1")).ExitCode.Should().Be(9);
        var cancelled = await fixture.RunAsync("moves", "cancel", "1", "--yes");
        cancelled.Errors.Should().Contain("warning: Worker 5 has already joined shard 1. Once removed, it can never hold that shard again");
        cancelled.Output.Should().StartWith("the move of shard 1 is being rolled back");
    }

    [Fact]
    public async Task WorkerCommands_AcceptTheYesFlagAndDurationsInDays()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.Workers.AddSearchOnlyAsync();

        (await fixture.RunAsync("worker", "maintenance", "2", "7d", "-y")).ExitCode.Should().Be(0);
        (await fixture.RunAsync("worker", "maintenance", "2", "8d")).Errors.Should().Contain("longer than 7 days");
        (await fixture.RunAsync("worker", "remove", "4", "--yes")).Output.Should().StartWith("worker 4 is removed");
    }
}
