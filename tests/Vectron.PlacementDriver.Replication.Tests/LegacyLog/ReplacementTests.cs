using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>Entries that a new leader has replaced must not reappear after a power failure.</summary>
public sealed class ReplacementTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string SealPath => Path.Combine(folder.Path, "node-1", "log.seal");

    private string CheckpointPath => Path.Combine(folder.Path, "node-1", "wal", LogFiles.CheckpointFileName);

    public void Dispose() => folder.Dispose();

    // The test copies the log's files as soon as the second append returns, because closing the log would change them.
    [Fact]
    public async Task Append_OverExistingEntries_TruncatesTheLogBeforeReturning()
    {
        using var copyFolder = new TestFolder();
        await using var opened = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First);
        await AppendAsync(opened.Log, 1, [1, 1, 1, 1, 1]);
        await AppendAsync(opened.Log, 2, [2, 2]);
        foreach (var file in Directory.EnumerateFiles(folder.Path, "*", SearchOption.AllDirectories)
            .Where(file => !Path.GetFileName(file).StartsWith("lock", StringComparison.Ordinal)))
        {
            var target = Path.Combine(copyFolder.Path, Path.GetRelativePath(folder.Path, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        await using var reopened = await LogFixture.OpenAsync(copyFolder.Path, FeatureLevels.First);
        (await reopened.ReadTermsAsync()).Should().Equal(1, 2, 2);
    }

    // The log first writes the new entries and then its new last index. The power fails between these two writes.
    [Fact]
    public async Task Open_AfterAPowerFailureDuringAReplacement_DoesNotRestoreReplacedEntries()
    {
        byte[] sealBytes = [], checkpointBytes = [];
        await using (var opened = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First, CaptureSealAsync))
        {
            await AppendAsync(opened.Log, 1, [1, 1, 1, 1, 1]);
            checkpointBytes = await File.ReadAllBytesAsync(CheckpointPath);
            await AppendAsync(opened.Log, 2, [2, 2]);
        }

        await File.WriteAllBytesAsync(CheckpointPath, checkpointBytes);
        await File.WriteAllBytesAsync(SealPath, sealBytes);

        await using (var reopened = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First))
        {
            (await reopened.ReadTermsAsync()).Should().Equal(1);
            await AppendAsync(reopened.Log, 2, [2, 2, 2]);
        }

        await using var reopenedAgain = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First);
        (await reopenedAgain.ReadTermsAsync()).Should().Equal([1, 2, 2, 2], "entries acknowledged after the restart are kept");

        async Task CaptureSealAsync(CancellationToken cancellationToken)
        {
            var bytes = await File.ReadAllBytesAsync(SealPath, cancellationToken);
            sealBytes = LogSealRecord.Decode(bytes) is { IsReplacing: true } ? bytes : sealBytes;
        }
    }

    // An append starts to replace entries and is then cancelled. Entries that the node later appends as the leader must
    // not be truncated.
    [Fact]
    public async Task Append_AfterACancelledReplacement_SurvivesARestart()
    {
        var flushCount = 0;
        await using (var opened = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First, CancelOnceAsync))
        {
            await AppendAsync(opened.Log, 1, [1, 1, 1]);
            flushCount = 1;
            var cancelledAppend = () => AppendAsync(opened.Log, 2, [2]);
            await cancelledAppend.Should().ThrowAsync<OperationCanceledException>();

            _ = await opened.Log.AppendAsync(CreateEntry(3), CancellationToken.None);
            await ((DurableLog)opened.Log).FlushAsync();
            LogSealRecord.Decode(await File.ReadAllBytesAsync(SealPath))!.IsReplacing.Should().BeFalse();
        }

        await using var reopened = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First);
        (await reopened.ReadTermsAsync()).Should().Equal(1, 2, 3);

        // Starts counting flushes once the test sets flushCount to 1. The next flush happens before the replacement and
        // succeeds. The one after that would complete the replacement, and is cancelled.
        Task CancelOnceAsync(CancellationToken cancellationToken) =>
            flushCount > 0 && ++flushCount == 3 ? Task.FromCanceled(new CancellationToken(canceled: true)) : Task.CompletedTask;
    }

    private static BinaryLogEntry CreateEntry(long term) => new() { Term = term, Content = "a=1"u8.ToArray() };

    private static async Task AppendAsync(INodeLog log, long startIndex, long[] terms) =>
        await log.AppendAsync(
            new LogEntryProducer<BinaryLogEntry>([.. terms.Select(CreateEntry)]), startIndex, skipCommitted: false, CancellationToken.None);
}
