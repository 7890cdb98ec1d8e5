using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests a copy of a data directory that is started at another address.</summary>
public sealed class CopiedNodeTests : IDisposable
{
    private static readonly RaftTimings Timings = TestCluster.Timings with
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(400),
        ControlCallTimeout = TestWait.Timeout,
    };

    private readonly TestFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task Copy_WhileTheOriginalRuns_StaysOutUntilItIsRestarted()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var original = cluster.Nodes[0];
        var term = original.Raft.Term;
        await using var copy = new HostNode(await StopAndCopyAsync(cluster));
        await original.StartAsync();

        await copy.StartAsync();
        await original.StopAsync();

        var reason = $"another process answers as node 1 at its former address {original.Options.Address}";
        (copy.Host.Role, copy.Host.Status.Term).Should().Be((RaftRole.Stopped, term));
        copy.Host.Status.WaitingFor.Should().StartWith(reason);
        copy.Log.HasLineContaining("Error 2021", reason).Should().BeTrue();
        await copy.Host.StopAsync(CancellationToken.None);
        await copy.DisposeAsync();
        await copy.StartAsync();
        await TestWait.UntilAsync(() => copy.Host.Role == RaftRole.Leader);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Copy_WhoseOriginalStartsLater_LeavesRaft()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await using var copy = new TestNode(await StopAndCopyAsync(cluster));
        await copy.StartAsync();
        copy.Raft.Engine.IsServing.Should().BeTrue("silence never blocks a start");

        await cluster.Nodes[0].StartAsync();

        await TestWait.UntilAsync(() => copy.Raft.Engine is { IsServing: false, Standby: true });
        var vote = () => copy.CreatePeerClient().VoteAsync(new VoteRequest()).ResponseAsync;
        await vote.Should().ThrowAsync<RpcException>().WithMessage("*is a copy*");
        copy.Raft.Failure.IsCompleted.Should().BeFalse();
    }

    [Fact]
    public async Task Node_WhoseFormerAddressBelongsToAnotherIncarnation_Starts()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await using var moved = new TestNode(await StopAndCopyAsync(cluster));
        Directory.Delete(cluster.Nodes[0].Folder, recursive: true);
        await cluster.Nodes[0].StartAsync();

        await moved.StartAsync();

        await TestWait.UntilAsync(() => moved.Raft is { IsLeader: true, Local.FormerAddress: null });
    }

    [Fact]
    public async Task Node_ThatReachesItselfUnderItsOldName_Starts()
    {
        await using var cluster = await TestCluster.StartAsync(1, options => options with { Timings = Timings });
        var node = cluster.Nodes[0];
        var renamed = new InitialMember(1, PeerAddress.Parse($"127.0.0.1:{node.Options.Address.Port}"));
        node.Options = node.Options with { InitialMembers = [renamed] };

        await node.RestartAsync();

        await TestWait.UntilAsync(() => node.Raft.IsLeader && node.Log.HasLineContaining("still answers at localhost"));
        node.Raft.Local.CopiedDirectoryReason.Should().BeNull();
    }

    // Returns the options for a copy of the first node.
    private async Task<ReplicationOptions> StopAndCopyAsync(TestCluster cluster)
    {
        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync()));
        var original = cluster.Nodes[0];
        foreach (var file in NodeFiles.GetAll(original.Folder))
        {
            var target = Path.Combine(folder.Path, Path.GetRelativePath(original.Options.DataDirectory, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        var members = TestCluster.CreateMembers(cluster.Nodes.Length);
        return original.Options with { DataDirectory = folder.Path, InitialMembers = members, Timings = Timings };
    }
}
