using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Integrity;

/// <summary>
/// A node whose state differs from the majority's is reported and stops serving. The other nodes keep working.
/// </summary>
public sealed class StateComparisonTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("vectron-replication-").FullName;
    private ImmutableArray<HostNode> nodes;

    private HostNode Leader => nodes.Single(node => node.Host.Status.Role == RaftRole.Leader);

    public async Task InitializeAsync()
    {
        nodes = await HostNode.StartThreeAsync(folder);
        await Until.True(() => nodes.Count(node => node.Host.Status.Role == RaftRole.Leader) == 1);
        var identity = new ClusterIdentity(7, new string('a', 32));
        _ = await ProposeAsync(new InitializeCluster(identity, ClusterSettings.Default));
        await WaitUntilInSyncAsync();

        // Writing this file is the last step of applying the first command. After that, the states no longer change.
        await Until.True(() => nodes.All(node => File.Exists(Path.Combine(folder, $"node-{node.NodeId}", "cluster.json"))));
    }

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
        var index = Leader.Host.Current.AppliedIndex;

        await Until.True(() => Leader.Log.Says("Debug 2403 ", $"entry {index} ", "equal on 3"));

        nodes.Should().OnlyContain(node => node.Host.Status.WaitingFor.Length == 0);
    }

    [Fact]
    public async Task DifferentEventHistory_AtLevel2_IsNotAMismatch()
    {
        await RaiseLevelAsync();
        ChangeState(nodes.First(node => node != Leader), state => state with { History = HistoryLedger.Empty });

        var index = (await ProposeAsync(Registration(1))).Snapshot.AppliedIndex;
        await Until.True(() => Leader.Log.Says("Debug 2403 ", $"entry {index} ", "equal on 3"));

        nodes.Should().OnlyContain(node => node.Host.Status.WaitingFor.Length == 0);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task DifferingFollower_IsReportedStopsServingAndCannotRestart(int featureLevel)
    {
        if (featureLevel > 1)
        {
            await RaiseLevelAsync();
        }

        var differing = nodes.First(node => node != Leader);
        Corrupt(differing);
        _ = await ProposeAsync(Registration(1));

        await Until.True(() => Leader.Log.Says("Critical 2401 ", $"node {differing.NodeId} "));
        await Until.True(() => differing.Host.Status is { Role: RaftRole.Stopped });

        differing.Host.Status.WaitingFor.Should().ContainAll("hash", "readmit");
        var read = async () => await differing.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None);
        await read.Should().ThrowAsync<ReplicationException>().WithMessage("*readmit*");
        _ = await ProposeAsync(Registration(2));
        await differing.DisposeAsync();
        var start = differing.StartAsync;
        await start.Should().ThrowAsync<DataDirectoryException>().WithMessage("*verdict.json*");
    }

    [Fact]
    public async Task DifferingLeader_StepsDownAndTheOtherNodesContinue()
    {
        var differing = Leader;
        Corrupt(differing);
        _ = await ProposeAsync(Registration(1));

        await Until.True(() => differing.Host.Status is { Role: RaftRole.Stopped });
        await Until.True(() => nodes.Any(node => node != differing && node.Host.Status.Role == RaftRole.Leader));

        var committed = await ProposeAsync(Registration(2));
        committed.Outcome.IsAccepted.Should().BeTrue();
        (await Leader.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None)).Workers.Should().HaveCount(2);
    }

    [Fact]
    public async Task TwoDifferentStates_WithoutAMajority_AreReportedButNotQuarantined()
    {
        var leader = Leader;
        var stopped = nodes.First(node => node != leader);
        await stopped.DisposeAsync();
        nodes = nodes.Remove(stopped);
        Corrupt(nodes.Single(node => node != leader));
        _ = await ProposeAsync(Registration(1));

        await Until.True(() => nodes.Any(node => node.Log.Says("Critical 2402 ", "no majority")));

        nodes.Should().OnlyContain(node => !node.Log.Says("Critical 2400 "));
    }

    private static RegisterWorker Registration(int number) => new(
        $"localhost:{6200 + number}", $"localhost:{7200 + number}", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    // Simulates a flipped bit in memory, or a command that two versions apply differently.
    private static void Corrupt(HostNode node) => ChangeState(node, state => state with { NextWorkerId = state.NextWorkerId + 1 });

    private static void ChangeState(HostNode node, Func<PlacementSnapshot, PlacementSnapshot> change)
    {
        var state = node.Host.Current;
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(change(state), bytes);
        bytes.Position = 0;
        node.Host.Placement.Restore(bytes, state.AppliedIndex, 1);
    }

    private async Task RaiseLevelAsync()
    {
        _ = await ProposeAsync(new RaiseFeatureLevel(2));
        await WaitUntilInSyncAsync();
    }

    private async Task<CommittedCommand> ProposeAsync(Command command)
    {
        await Until.True(() => nodes.Any(node => node.Host.Status.Role == RaftRole.Leader));
        using var limit = new CancellationTokenSource(Until.Limit);
        return await Leader.Host.ProposeAsync(command, key: null, DateTime.MaxValue, limit.Token);
    }

    private Task WaitUntilInSyncAsync() => Until.True(() => nodes.Select(node => node.Host.Current.AppliedIndex).Distinct().Count() == 1);
}
