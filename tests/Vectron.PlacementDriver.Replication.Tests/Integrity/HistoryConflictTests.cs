using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Integrity;

/// <summary>
/// In each test, a node has committed three entries of term 2. It then receives a request from a leader that may have
/// lost those entries.
/// </summary>
public sealed class HistoryConflictTests
{
    [Theory]
    [InlineData(1, 2, new long[] { 3 })] // The leader's log is shorter.
    [InlineData(2, 3, new long[0])]
    [InlineData(3, 3, new long[0])] // The leader's log has the same length.
    [InlineData(1, 2, new long[] { 3, 3, 3, 3 })] // The leader's log is longer.
    [InlineData(3, 1, new long[] { 3 })] // The leader has entries of an earlier term.
    [InlineData(1, 2, new long[] { 2 })] // A second leader in the same term wrote a different entry.
    public async Task Append_ConflictingWithACommittedEntry_DisablesTheNode(long prevIndex, long prevTerm, long[] entryTerms)
    {
        await using var follower = await StartWithCommittedEntriesAsync();

        var append = () => follower.AppendAsync(3, prevIndex, prevTerm, 1, [.. entryTerms.Select(term => CreateEntry(term, "other=1"))]);

        var refusal = (await append.Should().ThrowAsync<RpcException>()).Which.Status;
        refusal.StatusCode.Should().Be(StatusCode.FailedPrecondition);

        // The message must not advise emptying the data directory, which may hold the only copy of the entries.
        refusal.Detail.Should().Contain("up to entry 3 of term 2").And.Contain("salvage").And.NotContain("empty");
        follower.Node.Log.HasLineContaining("Critical", "salvage").Should().BeTrue();
        await follower.Node.RestartAsync();
        follower.Node.State.Values.Keys.Should().Equal("a", "b", "c");
        var matchingAppend = () => follower.Node.CreatePeerClient().AppendEntriesAsync(
            follower.CreateAppendRequest(3, 3, 2, 3), Replication.Transport.PeerMetadata.Write(follower.LeaderCaller)).ResponseAsync;
        (await matchingAppend.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Should().Be(refusal.Detail);
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 3)]
    [InlineData(9, 1)]
    [Trait("Category", "Long")]
    public async Task Snapshot_ThatContradictsACommittedEntry_IsRefused(long index, long term)
    {
        await using var follower = await StartWithCommittedEntriesAsync();

        var install = () => InstallSnapshotAsync(follower, index, term);

        (await install.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Should().Contain("salvage");
        follower.Node.State.Values.Keys.Should().Equal("a", "b", "c");
    }

    [Fact]
    public async Task Snapshot_FromAPossiblyDifferentHistory_IsInstalledAfterABackup()
    {
        await using var follower = await StartWithCommittedEntriesAsync();

        _ = await InstallSnapshotAsync(follower, 9, 3);

        follower.Node.State.Values.Keys.Should().Equal("other");
        var backupFolder = GetBackupFolders(follower).Should().ContainSingle().Subject;
        follower.Node.Log.HasLineContaining("Warning", backupFolder, "salvage").Should().BeTrue();
        await follower.Node.StopAsync();
        using var root = new TestFolder();
        Directory.Move(backupFolder, Path.Combine(root.Path, "node-2"));
        await using var backupLog = await LogFixture.OpenAsync(root.Path, nodeId: 2);
        _ = await backupLog.Log.CommitAsync(backupLog.Log.LastEntryIndex, CancellationToken.None);
        await backupLog.Log.WaitForApplyAsync(3, CancellationToken.None);
        backupLog.State.Values.Keys.Should().Equal("a", "b", "c");
    }

    [Fact]
    public async Task Snapshot_WithTheSameTermAsTheLastLogEntry_NeedsNoBackup()
    {
        await using var follower = await StartWithCommittedEntriesAsync();

        _ = await InstallSnapshotAsync(follower, 9, 2);

        follower.Node.State.Values.Keys.Should().Equal("other");
        GetBackupFolders(follower).Should().BeEmpty();
    }

    [Fact]
    public async Task Backups_OfLaterCatchUps_DeleteOnlyExpiredOnes()
    {
        await using var follower = await StartWithCommittedEntriesAsync();
        for (var term = 3; term <= 6; term++)
        {
            _ = await InstallSnapshotAsync(follower, 10 * term, term);
        }

        var expired = GetBackupFolders(follower).Single(backupFolder => backupFolder.EndsWith("040", StringComparison.Ordinal));
        Directory.SetLastWriteTimeUtc(expired, DateTime.UtcNow - DataDirectoryBackups.RetentionTime - TimeSpan.FromHours(1));
        _ = await InstallSnapshotAsync(follower, 70, 7);

        GetBackupFolders(follower).Select(backupFolder => Path.GetFileName(backupFolder).TrimStart('0')).Should().BeEquivalentTo("3", "30", "50", "60");
        follower.Node.Log.HasLineContaining("Warning", expired, "deleted").Should().BeTrue();
    }

    [Theory]
    [InlineData(16, 0, false, "")]
    [InlineData(18, 0, false, "25 26")] // The earliest and the newest stay.
    [InlineData(4, 0, true, "11 12")]
    [InlineData(4, 8, false, "10 11")] // The newest two stay at any age.
    public void Backups_AreLimitedByCountAgeAndFreeSpace(int count, int ageInDays, bool isDiskShort, string surplus)
    {
        using var root = new TestFolder();
        var paths = Enumerable.Range(10, count).Select(index => Directory.CreateDirectory(Path.Combine(root.Path, $"{index}")).FullName).ToArray();

        var found = DataDirectoryBackups.FindSurplus(paths[^1], DateTimeOffset.UtcNow.AddDays(ageInDays), isDiskShort);

        string.Join(' ', found.Select(Path.GetFileName)).Should().Be(surplus);
    }

    private static async Task<StandaloneFollower> StartWithCommittedEntriesAsync()
    {
        var follower = await StartAsync();
        _ = await follower.AppendAsync(2, 0, 0, 3, CreateEntry(2, "a=1"), CreateEntry(2, "b=1"), CreateEntry(2, "c=1"));
        await TestWait.UntilAsync(() => follower.Node.Raft.AppliedIndex == 3);
        return follower;
    }

    private static Task<InstallSnapshotResponse> InstallSnapshotAsync(StandaloneFollower follower, long index, long term)
    {
        var bytes = follower.CreateSnapshot(index, term, "other", "1");
        return follower.InstallSnapshotAsync(new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(Math.Max(3, term), index, term, bytes.Length) }, CreateSnapshotChunk(bytes));
    }

    private static string[] GetBackupFolders(StandaloneFollower follower) =>
        Path.Combine(follower.Node.Folder, "replaced") is var folder && Directory.Exists(folder) ? Directory.GetDirectories(folder) : [];
}
