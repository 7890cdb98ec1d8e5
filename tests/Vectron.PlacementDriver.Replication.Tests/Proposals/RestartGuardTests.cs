using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>Which restarts make a cluster skip shard ids. Each collection has one shard.</summary>
public sealed class RestartGuardTests : IAsyncLifetime
{
    private const ulong ShortestSkip = 1 << 17;

    private readonly string folder = Directory.CreateTempSubdirectory("vectron-replication-").FullName;
    private ImmutableArray<HostNode> nodes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAllAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task SingleNode_AfterARestart_SkipsOnceForRacingCreations()
    {
        var firstId = await FoundAsync([CreateSingleNode()]);
        await RestartAllAsync();

        (await ProposeAsync(nodes[0], Creation("first"))).Reason.Should().Be(RejectionReason.AlreadyExists);
        nodes[0].Host.Current.NextShardId.Should().Be(firstId + 1);
        var ids = await Task.WhenAll(Enumerable.Range(0, 8).Select(number => CreateAsync(nodes[0], $"c{number}")));
        var lastId = await CreateAsync(nodes[0], "last");

        ids.Min().Should().BeGreaterThan(firstId + ShortestSkip);
        lastId.Should().Be(ids.Min() + 8);
    }

    [Fact]
    public async Task SingleNode_WithFixedIds_SkipsNothing()
    {
        var options = CreateSingleNode().Options with { SkipsIdsAfterRestarts = false };
        var firstId = await FoundAsync([new HostNode(options)]);
        await RestartAllAsync();

        (await CreateAsync(nodes[0], "next")).Should().Be(firstId + 1);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ThreeNodes_SkipAfterARestartOfAll_ButNotAfterARollingOne()
    {
        var firstId = await FoundAsync(HostNode.CreateThree(folder));
        await RestartInTurnAsync();
        (await CreateAsync(nodes[0], "rolled")).Should().Be(firstId + 1);

        // A rolling restart must not make the nodes forget the restart before it.
        await RestartAllAsync();
        await RestartInTurnAsync();
        var skippedId = await CreateAsync(nodes.First(node => node.Host.Role != RaftRole.Leader), "restarted");
        await RestartInTurnAsync();

        skippedId.Should().BeGreaterThan(firstId + ShortestSkip);
        (await CreateAsync(nodes[0], "last")).Should().Be(skippedId + 1);
    }

    private static CreateCollection Creation(string name) => new(name, 4, Distance.Cosine);

    private static async Task<ulong> CreateAsync(HostNode node, string name)
    {
        await ProposeAsync(node, Creation(name));
        var state = await node.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None);
        return state.Collections[name].Routes.ShardIds.Single();
    }

    // A node refuses while it has no leader, and an election may hide an outcome.
    private static async Task<CommandOutcome> ProposeAsync(HostNode node, Command command)
    {
        CommandOutcome? outcome = null;
        await Eventually.TrueAsync(
            async () =>
            {
                try
                {
                    var result = await node.Host.ProposeAsync(command, null, DateTime.MaxValue, CancellationToken.None);
                    outcome = result.Outcome;
                    return true;
                }
                catch (ReplicationException failure)
                    when (failure.Kind is ReplicationFailure.Unavailable or ReplicationFailure.OutcomeUnknown)
                {
                    return false;
                }
            },
            () => $"node {node.NodeId} should accept a write");
        return outcome!;
    }

    private static RegisterWorker CreateRegistration() =>
        new("w:1", "w:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    private HostNode CreateSingleNode()
    {
        var options = HostNode.CreateThree(folder)[0].Options;
        return new HostNode(options with { InitialMembers = [options.InitialMembers[0]] });
    }

    // Returns the id of the first shard.
    private async Task<ulong> FoundAsync(ImmutableArray<HostNode> members)
    {
        nodes = members;
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        await ProposeAsync(nodes[0], CreateRegistration());
        await ProposeAsync(nodes[0], new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []));
        return await CreateAsync(nodes[0], "first");
    }

    // The others elect a leader while a node is stopped, and the node then follows two of that leader's writes.
    private async Task RestartInTurnAsync()
    {
        foreach (var node in nodes)
        {
            await WriteThroughAsync(nodes.First(other => other != node));
            await node.DisposeAsync();
            await WriteThroughAsync(nodes.First(other => other != node));
            await node.StartAsync();
            await WriteThroughAsync(node);
            await WriteThroughAsync(node);
        }

        static Task WriteThroughAsync(HostNode node) => ProposeAsync(node, new DeleteCollection("missing"));
    }

    private async Task RestartAllAsync()
    {
        await StopAllAsync();
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
    }

    private async Task StopAllAsync()
    {
        foreach (var node in nodes)
        {
            await node.DisposeAsync();
        }
    }
}
