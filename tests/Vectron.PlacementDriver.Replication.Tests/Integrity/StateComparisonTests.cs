using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Offline;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Replication.Tests.Integrity;

/// <summary>
/// A node whose state differs from the majority's is reported and stops serving. The other nodes keep working.
/// </summary>
public sealed class StateComparisonTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("vectron-replication-").FullName;
    private ImmutableArray<HostNode> nodes = [];

    private HostNode Leader => nodes.Single(node => node.Host.Status.Role == RaftRole.Leader);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in nodes)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task EqualStates_AreComparedAndAllNodesKeepServing()
    {
        await StartAsync();
        var index = Leader.Host.Current.AppliedIndex;

        // Log event 2403 says "States after log entry N are equal on 3 nodes".
        await TestWait.UntilAsync(() => Leader.Log.HasLineContaining("Debug 2403 ", $"entry {index} ", "equal on 3"));

        nodes.Should().OnlyContain(node => node.Host.Status.WaitingFor.Length == 0);
    }

    // Released nodes hash their state only if they are asked for the index of their last write.
    [Fact]
    [Trait("Category", "Long")]
    public async Task EqualStates_AfterAnElection_AreComparedAtTheLastWrite()
    {
        await StartAsync();
        var leader = await ElectNextLeaderAsync();

        await TestWait.UntilAsync(() => leader.Log.HasLineContaining("Debug 2403 ", $"entry {leader.Host.Current.AppliedIndex} ", "equal on 3"));

        nodes.Should().OnlyContain(node => !node.Log.HasLineContaining("Critical"));
    }

    [Theory]
    [InlineData(1, false)] // The write is where the other logs have the new leader's empty entry.
    [InlineData(1, true)]
    [InlineData(4, false)] // The write is beyond the end of the other logs.
    [Trait("Category", "Long")]
    public async Task Node_WithAWriteThatTheOthersLack_IsStoppedWithoutAFurtherWrite(int offset, bool isLeader)
    {
        await StartAsync();
        var leader = await ElectNextLeaderAsync();
        var divergedNode = isLeader ? leader : nodes.First(node => node != leader);

        ChangeState(divergedNode, state => state with { AppliedIndex = state.AppliedIndex + offset });

        await TestWait.UntilAsync(() => divergedNode.Log.HasLineContaining("Critical 2400 "));
        nodes.Remove(divergedNode).Should().OnlyContain(node => !node.Log.HasLineContaining("Critical 2400 "));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DifferentEventHistory_IsNotAMismatch()
    {
        await StartAsync();
        ChangeState(nodes.First(node => node != Leader), state => state with { History = HistoryLedger.Empty });

        var index = (await ProposeAsync(CreateRegistration(1))).Snapshot.AppliedIndex;
        await TestWait.UntilAsync(() => Leader.Log.HasLineContaining("Debug 2403 ", $"entry {index} ", "equal on 3"));

        nodes.Should().OnlyContain(node => node.Host.Status.WaitingFor.Length == 0);
    }

    [Fact]
    public async Task Follower_WithADivergedState_IsReportedAndStoppedAndCannotRestart()
    {
        await StartAsync();
        var divergedNode = nodes.First(node => node != Leader);
        CorruptState(divergedNode);
        _ = await ProposeAsync(CreateRegistration(1));

        await TestWait.UntilAsync(() => Leader.Log.HasLineContaining("Critical 2401 ", $"node {divergedNode.NodeId} "));
        await TestWait.UntilAsync(() => divergedNode.Host.Status is { Role: RaftRole.Stopped });

        divergedNode.Host.Status.WaitingFor.Should().ContainAll("hash", "readmit");
        var read = async () => await divergedNode.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None);
        await read.Should().ThrowAsync<ReplicationException>().WithMessage("*readmit*");
        _ = await ProposeAsync(CreateRegistration(2));
        await divergedNode.DisposeAsync();
        var start = divergedNode.StartAsync;
        await start.Should().ThrowAsync<DataDirectoryException>().WithMessage("*salvage*verdict.json*");

        var nodeFolder = Path.Combine(folder, $"node-{divergedNode.NodeId}");
        var salvaged = await OfflineDirectory.ReadAsync(nodeFolder, index: null, withUncommitted: true, CancellationToken.None);
        salvaged.IsQuarantined.Should().BeTrue();
        salvaged.State.Workers.Should().NotBeEmpty();
        File.Exists(Path.Combine(nodeFolder, "verdict.json")).Should().BeTrue("reading must not end the quarantine");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Leader_WithADivergedState_StepsDownAndTheOtherNodesContinue()
    {
        // The other nodes need their election timers.
        await StartAsync(TestCluster.Timings);
        var divergedNode = Leader;
        CorruptState(divergedNode);
        _ = await ProposeAsync(CreateRegistration(1));

        await TestWait.UntilAsync(() => divergedNode.Host.Status is { Role: RaftRole.Stopped });
        await TestWait.UntilAsync(() => nodes.Any(node => node != divergedNode && node.Host.Status.Role == RaftRole.Leader));

        var committed = await ProposeAsync(CreateRegistration(2));
        committed.Outcome.IsAccepted.Should().BeTrue();
        (await Leader.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None)).Workers.Should().HaveCount(2);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task TwoDifferentStates_WithoutAMajority_AreReportedButNoNodeStopsServing()
    {
        await StartAsync();
        var leader = Leader;
        var stoppedNode = nodes.First(node => node != leader);
        await stoppedNode.DisposeAsync();
        nodes = nodes.Remove(stoppedNode);
        CorruptState(nodes.Single(node => node != leader));
        _ = await ProposeAsync(CreateRegistration(1));

        await TestWait.UntilAsync(() => nodes.Any(node => node.Log.HasLineContaining("Critical 2402 ", "no state is shared by a majority")));

        // Log event 2400 says that a node has stopped serving.
        nodes.Should().OnlyContain(node => !node.Log.HasLineContaining("Critical 2400 "));
    }

    private static RegisterWorker CreateRegistration(int workerNumber) => new(
        $"localhost:{6200 + workerNumber}", $"localhost:{7200 + workerNumber}", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    // Simulates a flipped bit in memory, or a command that two versions apply differently.
    private static void CorruptState(HostNode node) => ChangeState(node, state => state with { NextWorkerId = state.NextWorkerId + 1 });

    private static void ChangeState(HostNode node, Func<PlacementSnapshot, PlacementSnapshot> change)
    {
        var state = node.Host.Current;
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(change(state), bytes);
        bytes.Position = 0;
        node.Host.Placement.Restore(bytes, state.AppliedIndex, 1);
    }

    private async Task StartAsync(RaftTimings? timings = null)
    {
        nodes = await HostNode.StartThreeAsync(folder, timings);
        await TestWait.UntilAsync(() => nodes.Count(node => node.Host.Status.Role == RaftRole.Leader) == 1);
        await TestWait.UntilAsync(() => nodes.All(node => node.Host.Current.Identity is not null));
        await WaitUntilInSyncAsync();

        // Writing cluster.json is the last step of applying the first command. After that, the states no longer change.
        await TestWait.UntilAsync(() =>
            nodes.All(node => File.Exists(Path.Combine(folder, $"node-{node.NodeId}", "cluster.json"))));
        await WaitUntilHashedAsync();
    }

    // Once this state is hashed, a test's damage is noticed only after the next write, and cannot interrupt it.
    private Task WaitUntilHashedAsync() => TestWait.UntilAsync(() => nodes.Any(node =>
        node.Log.HasLineContaining("Debug 2403 ", $"entry {node.Host.Current.AppliedIndex} ", "equal on 3")));

    private async Task<CommittedCommand> ProposeAsync(Command command)
    {
        await TestWait.UntilAsync(() => nodes.Any(node => node.Host.Status.Role == RaftRole.Leader));
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        return await Leader.Host.ProposeAsync(command, key: null, DateTime.MaxValue, timeout.Token);
    }

    // Restarts the leader, and waits until all nodes have applied the next leader's empty entry.
    private async Task<HostNode> ElectNextLeaderAsync()
    {
        var leader = Leader;
        var lastIndex = leader.Host.Status.LastIndex;
        await leader.Host.StopAsync(CancellationToken.None);
        await leader.DisposeAsync();
        await leader.StartAsync();
        await TestWait.UntilAsync(() => nodes.All(node => node.Host.Status.AppliedIndex > lastIndex) && nodes.Any(node => node.Host.Status.Role == RaftRole.Leader));
        return Leader;
    }

    private Task WaitUntilInSyncAsync() => TestWait.UntilAsync(() => nodes.Select(node => node.Host.Current.AppliedIndex).Distinct().Count() == 1);
}
