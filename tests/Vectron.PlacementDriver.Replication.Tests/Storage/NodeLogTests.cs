using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>Tests the guarantees that the log gives.</summary>
public sealed class NodeLogTests
{
    [Fact]
    public async Task Append_WithAnOlderTermThanTheLastEntry_IsRefused()
    {
        await using var opened = await LogFixture.OpenAsync();
        var log = opened.Log;
        _ = await log.AppendAsync(new BinaryLogEntry { Term = 5, Content = "a=1"u8.ToArray() }, CancellationToken.None);

        var act = async () => await log.AppendAsync(new BinaryLogEntry { Term = 4, Content = "b=2"u8.ToArray() }, CancellationToken.None);

        await act.Should().ThrowAsync<StaleTermException>();
        opened.Log.LastEntryIndex.Should().Be(1);
    }

    [Fact]
    [Trait("Category", "Long")]
    [Trait("Subject", "Consensus")]
    public async Task Commit_ByConcurrentCallers_CompletesForEveryCaller()
    {
        await using var opened = await LogFixture.OpenAsync();
        var log = opened.Log;
        for (var i = 1; i <= 200; i++)
        {
            var index = await log.AppendAsync(new BinaryLogEntry { Term = 1, Content = "a=1"u8.ToArray() }, CancellationToken.None);
            await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => log.CommitAsync(index).AsTask())));
            opened.Log.LastCommittedEntryIndex.Should().Be(i);
        }
    }

    [Fact]
    public async Task SaveConfiguration_WithAnOlderIndex_KeepsTheNewerMemberList()
    {
        using var folder = new TestFolder();
        using var directory = DataDirectory.Open(folder.Path, 7, 1);
        _ = Directory.CreateDirectory(directory.LegacyLogPath);
        using var members = new MemberListStore(directory, NullLogger.Instance);
        var firstMember = new PeerIdentity(1, Guid.NewGuid(), PeerAddress.Parse("localhost:7001"));
        var secondMember = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse("localhost:7002"));

        (await members.SaveConfigurationAsync(new MemberConfiguration([firstMember, secondMember]), 9, CancellationToken.None)).Should().BeTrue();
        (await members.SaveConfigurationAsync(new MemberConfiguration([firstMember]), 8, CancellationToken.None)).Should().BeFalse();
        (await members.SaveInitialAsync(new MemberConfiguration([firstMember]), CancellationToken.None)).Should().BeFalse();

        using var reopened = new MemberListStore(directory, NullLogger.Instance);
        reopened.Current.Version.Should().Be(9);
        reopened.Current.SortedMembers.Should().Equal(firstMember, secondMember);
    }
}
