using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Offline;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Upgrades;

/// <summary>How a new cluster gets its feature level, and how an older one reaches a level that is served.</summary>
public sealed class FeatureLevelKeeperTests : IAsyncLifetime
{
    private const string TooLow = "*feature level 12*serves only from level 13*stop all nodes*";

    private readonly string folder = Directory.CreateTempSubdirectory("vectron-replication-").FullName;
    private ImmutableArray<HostNode> nodes = [];
    private ImmutableArray<OlderNode> olderNodes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAllAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Theory]
    [InlineData(FeatureLevels.Newest)]
    [InlineData(FeatureLevels.OldestServed)]
    public async Task NewCluster_HasTheCommonLevelFromItsFirstEntry_AndEarlyWritesFollowIt(int thirdNodesLevel)
    {
        var settings = ClusterSettings.OfNewCluster with { RouteGraceMs = 3_000 };
        nodes = HostNode.CreateThree(folder, options => options with
        {
            Timings = TestCluster.SteadyTimings,
            FirstSettings = settings,
            MaxFeatureLevel = options.NodeId == 3 ? thirdNodesLevel : FeatureLevels.Newest,
        });

        // The levels come from the first start, so the founding needs no survey.
        foreach (var node in nodes)
        {
            node.Faults.BeforeCall = method => method == "Describe"
                ? throw new RpcException(new Status(StatusCode.Unavailable, "silent"))
                : Task.CompletedTask;
        }

        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        await Task.WhenAll(nodes.Select(RegisterWhenAvailableAsync));
        await StopAllAsync();

        var batches = new List<CommandBatch>();
        var stored = await OfflineDirectory.ReadAsync(
            Path.Combine(folder, "node-1"), null, true, CancellationToken.None, (_, batch) => batches.Add(batch));
        batches[0].Proposals.Select(proposal => proposal.Command).Should().Equal(
            new RaiseFeatureLevel(thirdNodesLevel), new InitializeCluster(stored.State.Identity!, settings));
        stored.State.Identity!.Number.Should().Be(7);
        stored.State.FeatureLevel.Should().Be(thirdNodesLevel);
        stored.State.Workers.Should().HaveCount(3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task OlderCluster_WithOneNodeDead_ServesAtLevel11_AndRisesFurtherWithAll()
    {
        await StartOlderClusterAsync();
        await StopAllAsync();

        await nodes[0].StartAsync();
        nodes[0].Host.Status.WaitingFor.Should().Match("no leader" + TooLow);
        await nodes[1].StartAsync();
        await TestWait.UntilAsync(() => nodes[..2].All(node => node.Host.Status.WaitingFor.Length == 0));

        var state = (await RegisterAsync(nodes[0])).Snapshot;
        state.FeatureLevel.Should().Be(FeatureLevels.OldestServed);
        state.Workers.Should().HaveCount(2);
        await WaitForSnapshotsAsync(nodes[..2], minIndex: 1 + olderNodes[0].Placement.Current.AppliedIndex);

        await nodes[2].StartAsync();
        await TestWait.UntilAsync(() => nodes.All(node => node.Host.Current.FeatureLevel == FeatureLevels.Newest));
        await WaitForSnapshotsAsync(nodes, minIndex: nodes[0].Host.Current.AppliedIndex);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task OneUpgradedNode_ServesNothing_AndGivesLeadershipBack()
    {
        await StartOlderClusterAsync();
        var upgraded = nodes[2];
        await olderNodes[2].DisposeAsync();
        await upgraded.StartAsync();
        await TestWait.UntilAsync(() => upgraded.Host.Status.LeaderNodeId == 1);

        var read = async () => await upgraded.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None);
        await read.Should().ThrowAsync<ReplicationException>().WithMessage(TooLow);
        await upgraded.Awaiting(RegisterAsync).Should().ThrowAsync<ReplicationException>().WithMessage(TooLow);
        upgraded.Host.Status.WaitingFor.Should().Match(TooLow);
        upgraded.Host.Role.Should().Be(RaftRole.Stopped);

        // While it leads, it waits for the older nodes' levels, and refuses what they forward.
        var mayDescribe = new TaskCompletionSource();
        var olderNode = olderNodes[0];
        Array.ForEach([.. olderNodes[..2]], node => node.Faults.BeforeCall =
            method => method == "Describe" ? mayDescribe.Task : Task.CompletedTask);
        (await olderNode.Raft.LeadershipTransfer.TransferAsync(3, CancellationToken.None)).Should().BeTrue();
        var forward = () => olderNode.Raft.LeaderClient!
            .ProposeAsync(new ProposeRequest(), TestWait.Timeout, CancellationToken.None);
        await forward.Should().ThrowAsync<RpcException>().WithMessage("*FailedPrecondition*does not serve*");
        mayDescribe.SetResult();

        await TestWait.UntilAsync(() => olderNodes[..2].Any(node => node.Raft.IsLeader));
        var leader = olderNodes[..2].Single(node => node.Raft.IsLeader);
        await leader.CommitAsync(CreateRegistration(9));
        leader.Placement.Current.FeatureLevel.Should().Be(OlderNode.Level);
        leader.Placement.Current.Workers.Should().HaveCount(2);
        upgraded.Log.HasLineContaining("Warning 2224").Should().BeTrue();
    }

    private static RegisterWorker CreateRegistration(ulong number) =>
        new($"w{number}:1", $"w{number}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    private static Task<CommittedCommand> RegisterAsync(HostNode node) =>
        node.Host.ProposeAsync(CreateRegistration(node.NodeId), key: null, DateTime.MaxValue, CancellationToken.None);

    // A node refuses at once while it waits for another to start, and after five seconds on a busy machine.
    private static Task RegisterWhenAvailableAsync(HostNode node) => Eventually.TrueAsync(
        async () =>
        {
            try
            {
                return (await RegisterAsync(node)).Outcome.IsAccepted;
            }
            catch (ReplicationException refusal) when (refusal.Kind == ReplicationFailure.Unavailable)
            {
                return false;
            }
        },
        () => $"node {node.NodeId} should accept a write");

    private static Task WaitForSnapshotsAsync(ImmutableArray<HostNode> running, long minIndex) =>
        Eventually.TrueAsync(async () =>
        {
            var reports = await running[0].Host.DescribeMembersAsync(CancellationToken.None);
            return reports.Count(report => report.SnapshotIndex >= minIndex) == running.Length;
        }, () => "every node should take a snapshot");

    // The first node leads.
    private async Task StartOlderClusterAsync()
    {
        nodes = HostNode.CreateThree(folder);
        var timings = TestCluster.SteadyTimings;
        olderNodes = [.. nodes.Select(node => new OlderNode(node.Options with { Timings = timings }))];
        await Task.WhenAll(olderNodes.Select(node => node.StartAsync()));
        var leader = olderNodes[0];
        await TestWait.UntilAsync(() => leader.Raft.IsLeader);
        await leader.CommitAsync(new InitializeCluster(new ClusterIdentity(7, new string('a', 32)), new()));
        await leader.CommitAsync(new RaiseFeatureLevel(OlderNode.Level));
        await leader.CommitAsync(CreateRegistration(8));
        await TestWait.UntilAsync(() => olderNodes.All(node => node.Placement.Current.Workers.Count == 1));
    }

    private async Task StopAllAsync()
    {
        foreach (var node in nodes.Concat<IAsyncDisposable>(olderNodes))
        {
            await node.DisposeAsync();
        }
    }
}
