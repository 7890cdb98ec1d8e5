using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Per-collection options, delete protection and manual moves.</summary>
public sealed class ManualChangeTests
{
    [Fact]
    public async Task Collection_WithOptionsAndProtection_UsesTheOptionsAndCannotBeDeleted()
    {
        await using var scene = await LiveScene.StartAsync();
        string[] create = ["collections", "create", "kept", "--dimension", "4"];

        (await scene.RunAsync([.. create, "--use-zone", "moon"])).Errors.Should().Contain("only 0 of the 3 eligible workers satisfy its rules");
        (await scene.RunAsync([.. create, "--shards", "0"])).ExitCode.Should().Be(2);
        (await scene.RunAsync([.. create, "--shards", "5", "--replication-factor", "1", "--avoid-zone", "moon", "--protect"])).ExitCode.Should().Be(0);

        var status = await scene.Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "kept" });
        status.Value.Shards.Should().HaveCount(5).And.OnlyContain(shard => shard.Replicas.Count == 1);
        (await scene.RunAsync("placement", "show", "kept")).Output.Should().Contain("moon");
        (await scene.RunAsync("collections")).Output.Should().Contain("protected");
        (await scene.RunAsync("collections", "delete", "kept", "--yes")).ExitCode.Should().Be(5);
        foreach (var (verb, name) in ((string, string)[])[("protect", "docs"), ("unprotect", "kept")])
        {
            await scene.GoldenAsync($"collections-{verb}-dry-run", "collections", verb, name, "--dry-run");
            await scene.GoldenAsync($"collections-{verb}", "collections", verb, name);
            await scene.GoldenAsync($"collections-{verb}-json", "collections", verb, name, "-o", "json");
        }

        (await scene.RunAsync("collections", "delete", "kept", "--yes")).ExitCode.Should().Be(0);
        (await scene.RunAsync("collections", "delete", "docs", "--yes")).ExitCode.Should().Be(5);
        await Eventually.TrueAsync(
            () => Task.FromResult(scene.Log.Contains("CollectionService/SetDeleteProtection", StringComparison.Ordinal)), () => "the change is audited");
    }

    [Fact]
    public async Task ManualMove_CanBeCancelledBeforeAndAfterTheTargetJoins()
    {
        await using var scene = await LiveScene.StartAsync();
        await scene.RunAsync("scheduling", "pause", "rebalance");
        var target = (await scene.Workers.AddAsync(1))[0];
        await target.StopAsync();

        await scene.GoldenAsync("moves-start-dry-run", "moves", "start", "1", "--from", "1", "--to", "4", "--dry-run");
        await scene.GoldenAsync("moves-start", "moves", "start", "1", "--from", "1", "--to", "4");
        (await scene.RunAsync("moves", "cancel", "1", "--dry-run")).Output.Should().Contain("an operator cancelled it");
        await scene.GoldenAsync("moves-cancel", "moves", "cancel", "1");
        await scene.GoldenAsync("moves-start-json", "moves", "start", "2", "--from", "1", "--to", "4", "-o", "json");
        await scene.GoldenAsync("moves-cancel-json", "moves", "cancel", "2", "-o", "json");
        await scene.GoldenAsync("moves-cancel-dry-run", "moves", "cancel", "2", "--dry-run");

        await scene.Workers.AddAsync(1);
        await scene.RunAsync("settings", "set", "catch_up_wait_ms=1h");
        (await scene.RunAsync("moves", "start", "1", "--from", "1", "--to", "5", "--wait", "--wait-timeout", "10ms")).ExitCode.Should().Be(8);
        await Eventually.ResultAsync(scene.CopiesAsync, copies => copies.Any(copy => copy.WorkerId == 5));
        var cancelled = await scene.RunAsync("moves", "cancel", "1");
        cancelled.Errors.Should().Contain("warning: Worker 5 has already joined shard 1. Once removed, it can never hold that shard again");
        cancelled.Output.Should().StartWith("the move of shard 1 is being rolled back");
    }

    [Fact]
    public async Task WorkerCommands_AcceptTheYesFlagAndDurationsInDays()
    {
        await using var scene = await LiveScene.StartAsync();
        await scene.Workers.AddSearchOnlyAsync();

        (await scene.RunAsync("worker", "maintenance", "2", "7d", "-y")).ExitCode.Should().Be(0);
        (await scene.RunAsync("worker", "maintenance", "2", "8d")).Errors.Should().Contain("longer than 7 days");
        (await scene.RunAsync("worker", "remove", "4", "--yes")).Output.Should().StartWith("worker 4 is removed");
    }
}
