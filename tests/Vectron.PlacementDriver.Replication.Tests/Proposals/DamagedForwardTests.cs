using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>A forwarded write is stored once and unchanged, even if its request or its response is damaged.</summary>
public sealed class DamagedForwardTests : IAsyncLifetime
{
    private static readonly RegisterWorker Registration =
        new("right:1", "right:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    private readonly string folder = Directory.CreateTempSubdirectory("vectron-replication-").FullName;
    private ImmutableArray<HostNode> nodes;
    private int forwardCount;

    private HostNode Leader => nodes.Single(node => node.Host.Role == RaftRole.Leader);

    private HostNode Follower => nodes.First(node => node != Leader);

    public async Task InitializeAsync()
    {
        nodes = await HostNode.StartThreeAsync(folder);
        await TestWait.UntilAsync(() => nodes.All(node => node.Host.Current.Identity is not null));
        Leader.Faults.BeforeCall = method =>
        {
            _ = Interlocked.Add(ref forwardCount, method == "Propose" ? 1 : 0);
            return Task.CompletedTask;
        };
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
    [Trait("Category", "Long")]
    public async Task DamagedRequest_IsSentAgain()
    {
        Leader.Faults.DamageNext<ProposeRequest>(request => request.Proposals = ByteString.CopyFromUtf8(
            request.Proposals.ToStringUtf8().Replace("right", "night", StringComparison.Ordinal)));

        _ = await ForwardAsync(Registration);

        AssertStoredAfter(expectedForwards: 2);
        Leader.Log.HasLineContaining("Warning 2022", $"from node {Follower.NodeId}").Should().BeTrue();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DamagedResponse_LeavesTheOutcomeUnknown()
    {
        Leader.Faults.DamageNext<ProposeResponse>(response => response.Index--);

        var failure = await Assert.ThrowsAsync<ReplicationException>(() => ForwardAsync(Registration));

        failure.Kind.Should().Be(ReplicationFailure.OutcomeUnknown);
        AssertStoredAfter(expectedForwards: 1);
        Follower.Log.HasLineContaining("Warning 2022", $"from node {Leader.NodeId}").Should().BeTrue();
    }

    [Fact]
    public async Task Status_ThatChangesFromOkToARefusal_LeavesTheOutcomeUnknown()
    {
        var damagedStatus = new Status(StatusCode.FailedPrecondition, string.Empty);
        Leader.Faults.DamageNext<ProposeResponse>(_ => throw new RpcException(damagedStatus));

        var failure = await Assert.ThrowsAsync<ReplicationException>(() => ForwardAsync(Registration));

        failure.Kind.Should().Be(ReplicationFailure.OutcomeUnknown);
        AssertStoredAfter(expectedForwards: 1);
    }

    private void AssertStoredAfter(int expectedForwards)
    {
        forwardCount.Should().Be(expectedForwards);
        Leader.Host.Current.Workers.Values.Select(worker => worker.GrpcAddress).Should().Equal("right:1");
    }

    private Task<CommittedCommand> ForwardAsync(Command command) => Follower.Host
        .ProposeAsync(command, key: null, DateTime.MaxValue, CancellationToken.None).WaitAsync(TestWait.Timeout);
}
