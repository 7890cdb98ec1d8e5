using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page does not take earlier events for present ones.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class HistoryTests(Browser browser)
{
    [SkippableFact]
    public async Task DrainsBar_JustAfterOtherMoves_StartsAtZero()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var state = fixture.Replication.Current;
        var message = MessageCode.MoveCompleted.With("a move", 1, "done");
        var completed = state.Shards.Keys.Select(
            id => new HistoryEntry(state.Revision, state.ClockUnixMs, HistorySubject.Move, 0, id, "", message));
        fixture.Replication.Restore(state with { History = HistoryLedger.Of([.. completed]) });
        await fixture.StartDrainAsync(1);

        await fixture.NavigateAsync("moves");

        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Progressbar)).ToHaveTextAsync("0%");
    }

    [SkippableFact]
    public async Task Activity_AfterARestore_ListsNoCollectionAsJustCreated()
    {
        Browser.SkipIfNotInstalled();
        var backup = await CreateBackupAsync(new DateTimeOffset(2025, 1, 2, 3, 4, 5, TimeSpan.Zero));
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 0, collectionCount: 0);
        await fixture.NavigateAsync("activity");

        var restoreId = fixture.Replication.Apply(new BeginRestore("")).Id;
        fixture.Replication.Apply(new AddRestorePart(restoreId, 0, [.. backup]));
        var finish = new FinishRestore(restoreId, 1, Convert.ToHexStringLower(SHA256.HashData(backup)));
        fixture.Replication.Apply(finish).IsAccepted.Should().BeTrue();

        var creations = fixture.Page.Locator(".entries li:has([data-kind=collection])");
        await Assertions.Expect(creations.Locator("time[datetime^='2025-01-02T03:04']")).ToHaveCountAsync(2);
        await Assertions.Expect(creations).ToHaveCountAsync(2);
    }

    private async Task<byte[]> CreateBackupAsync(DateTimeOffset time)
    {
        await using var fixture = await PageFixture.OpenAsync(browser, time: new FakeTimeProvider(time));
        using var compressed = new MemoryStream();
        await using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
        {
            SnapshotCodec.Write(fixture.Replication.Current, gzip);
        }

        return compressed.ToArray();
    }
}
