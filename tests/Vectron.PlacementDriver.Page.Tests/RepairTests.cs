using Microsoft.Playwright;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page names the running repair of a damaged copy, or the command that asks for one.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class RepairTests(Browser browser)
{
    [SkippableFact]
    public async Task MarkedCopy_ThatNeedsAnOperator_NamesTheCommand()
    {
        const string Command = "vectron-pd repair collection-001";
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, collectionCount: 1);
        AnnounceFullSnapshots(fixture);
        var shard = fixture.Replication.Current.Shards.Values.First();

        fixture.Replication.Apply(new MarkCopies(shard.Replicas[1], [shard.Id]));

        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.Locator(".problems .command code", new() { HasText = Command }))
            .ToBeVisibleAsync();
        await fixture.NavigateAsync($"shards/{shard.Id}");
        var commands = fixture.Page.GetByRole(AriaRole.Dialog).Locator(".command code", new() { HasText = Command });
        await Assertions.Expect(commands).ToBeVisibleAsync();
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [SkippableTheory]
    [InlineData(360)]
    [InlineData(1200)]
    public async Task CopyRepair_IsNamedInFull(int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: width);
        await fixture.StartDrainAsync(1);
        var shardId = TurnOneMoveIntoCopyRepair(fixture);

        await fixture.NavigateAsync("moves?find=copy");

        var kind = fixture.Page.GetByRole(AriaRole.Gridcell).Filter(new() { HasText = "copy repair" }).First;
        (await kind.EvaluateAsync<string>(VisibleText.Script)).Should().Contain("copy repair");
        await fixture.NavigateAsync($"moves/{shardId}");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog))
            .ToContainTextAsync("Move in progress: copy repair");
        fixture.BrowserErrors.Should().BeEmpty();
    }

    private static void AnnounceFullSnapshots(PageFixture fixture)
    {
        var state = fixture.Replication.Current;
        var workers = state.Workers;
        foreach (var worker in state.Workers.Values)
        {
            workers = workers.SetItem(worker.Id, worker with { Capabilities = [WorkerCapability.FullSnapshots] });
        }

        fixture.Replication.Restore(state with { Revision = state.Revision + 1, Workers = workers });
    }

    private static ulong TurnOneMoveIntoCopyRepair(PageFixture fixture)
    {
        var state = fixture.Replication.Current;
        var shard = state.Shards.Values.First(shard => shard.Move is not null);
        var repaired = shard with { Move = shard.Move! with { Kind = MoveKind.CopyRepair } };
        fixture.Replication.Restore(
            state with { Revision = state.Revision + 1, Shards = state.Shards.SetItem(shard.Id, repaired) });
        return shard.Id;
    }
}
