using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>Tests files that are deleted, moved or emptied under a running node.</summary>
public sealed class LostFileTests
{
    [Theory]
    [InlineData("*.log", "delete")]
    [InlineData("*.log", "empty")]
    [InlineData("*.log", "rotate")]
    [InlineData("*.json", "delete")]
    [InlineData("*.json", "empty")]
    [InlineData("*.snapshot", "delete")]
    [InlineData("end", "delete")]
    [InlineData("lock", "delete")]
    [InlineData("*", "delete the directory")]
    [Trait("Category", "Long")]
    public async Task Check_AfterFilesWereLost_KeepsEveryAcknowledgedWrite(string pattern, string how)
    {
        await using var cluster = await TestCluster.StartAsync(1, options => options with { SnapshotInterval = 8 });
        var (node, notices) = (cluster.Nodes[0], new List<string>());
        await cluster.PutKeysAsync(9, "before");
        await node.Raft.StateMachine.PendingSnapshot;
        var identity = node.Raft.Local.Identity;

        Lose(node.Folder, pattern, how);
        await cluster.PutKeysAsync(1, "meanwhile");
        (await node.Raft.Files.RestoreIfLostAsync(isTrusted: true, notices.Add)).Should().BeTrue();
        await cluster.PutKeysAsync(1, "after");
        (await node.Raft.Files.RestoreIfLostAsync(isTrusted: true, notices.Add)).Should().BeTrue();

        notices.Should().ContainSingle().Which.Should().Contain("wrote it again from memory");
        DirectoryLock.IsDirectoryLocked(node.Folder).Should().BeTrue();
        await node.RestartAsync();
        await cluster.WaitUntilInSyncAsync();
        await TestWait.UntilAsync(() => node.State.Values.Count == 11);
        node.Raft.Local.Identity.Should().Be(identity);
    }

    [Fact]
    public async Task Restore_WithUncommittedEntries_KeepsThemAndTheTerm()
    {
        using var folder = new TestFolder();
        await using (var before = await LogFixture.OpenAsync(folder.Path))
        {
            await before.Log.UpdateTermAsync(5, resetLastVote: true, CancellationToken.None);
            for (var term = 1; term <= 4; term++)
            {
                await before.Log.AppendAsync(new BinaryLogEntry { Content = System.Text.Encoding.UTF8.GetBytes($"key{term}=value"), Term = term }, term, CancellationToken.None);
            }

            _ = await before.Log.CommitAsync(2, CancellationToken.None);
            await before.Log.WaitForApplyAsync(2, CancellationToken.None);
            Lose(folder.Path, "*.log", "delete");

            await before.Log.RestoreLostFilesAsync();
        }

        await using var after = await LogFixture.OpenAsync(folder.Path);
        (after.Log.Term, after.Log.LastCommittedEntryIndex, after.Log.LastEntryIndex).Should().Be((5, 2, 4));
        _ = await after.Log.CommitAsync(4, CancellationToken.None);
        await after.Log.WaitForApplyAsync(4, CancellationToken.None);
        after.State.Values.Keys.Should().Equal("key1", "key2", "key3", "key4");
    }

    [Fact]
    public async Task Check_DuringWritesAndSnapshots_FindsNothingButTheRealLosses()
    {
        await using var cluster = await TestCluster.StartAsync(1, options => options with { SnapshotInterval = 10 });
        var (node, notices) = (cluster.Nodes[0], new List<string>());

        for (var round = 0; round < 3; round++)
        {
            var writes = Task.Run(() => cluster.PutKeysAsync(20, $"round{round}-"));
            Lose(node.Folder, "*.log", "delete");
            do
            {
                (await node.Raft.Files.RestoreIfLostAsync(isTrusted: true, notices.Add)).Should().BeTrue();
            }
            while (!writes.IsCompleted);
            await writes;
        }

        notices.Should().HaveCount(3);
        await node.RestartAsync();
        await TestWait.UntilAsync(() => node.State.Values.Count == 60);
    }

    [Fact]
    public async Task Check_WhenFilesCannotBeWrittenAgain_AsksForABackup()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var (node, notices) = (cluster.Nodes[0], new List<string>());
        (await node.Raft.Files.RestoreIfLostAsync(isTrusted: false, notices.Add)).Should().BeTrue();
        Lose(node.Folder, "*.log", "delete");

        (await node.Raft.Files.RestoreIfLostAsync(isTrusted: false, notices.Add)).Should().BeFalse();

        notices.Should().ContainSingle().Which.Should().Contain("'vectron-pd backup FILE'");
        node.Log.HasLineContaining("cannot be written again", "no longer takes part").Should().BeTrue();
    }

    private static void Lose(string folder, string pattern, string how)
    {
        if (how == "delete the directory")
        {
            Directory.Delete(folder, recursive: true);
            return;
        }

        foreach (var path in Directory.GetFiles(folder, pattern, SearchOption.AllDirectories).Should().NotBeEmpty().And.Subject)
        {
            if (how == "rotate")
            {
                File.Move(path, path + ".1");
            }
            else if (how == "delete")
            {
                File.Delete(path);
                continue;
            }

            new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }
    }
}
