using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.LostStates;

/// <summary>A gateway creates a collection before the node's own tasks have run.</summary>
public sealed class ShardIdGuardTests : IDisposable
{
    private static readonly CreateCollectionRequest Request = new() { Name = "new", Dimension = 4 };

    private readonly string directory = Directory.CreateTempSubdirectory().FullName;
    private readonly FakeTimeProvider time = new(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
    private readonly InMemoryReplicationHost cluster;

    public ShardIdGuardTests()
    {
        // A follower runs none of the leader's tasks.
        cluster = new(time);
        cluster.UpdateStatus(status => status with { Role = RaftRole.Follower });
        var registration = new RegisterWorkerRequest { GrpcAddress = "w1:9090", RaftAddress = "w1:9191" };
        cluster.Apply(WorkerRequests.ToCommand(registration));
        cluster.Apply(WorkerRequests.ToCommand(new HeartbeatRequest { WorkerId = "1" }));
    }

    private ulong NewShardId => cluster.Current.Collections[Request.Name].Routes.ShardIds.Single();

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public async Task Creation_RightAfterAResetToOlderData_SkipsTheBackupsIds()
    {
        Initialize();
        cluster.Apply(new CreateCollection("kept", 4, Distance.Cosine));
        var olderState = cluster.Current;
        cluster.Apply(new CreateCollection("lost", 4, Distance.Cosine));
        var lostId = cluster.Current.Shards.Keys.Max();
        new BackupFolder(directory, nodeId: 1).Save(cluster.Current, time.GetUtcNow(), BackupKind.Scheduled);
        cluster.Restore(olderState with { AppliedIndex = cluster.Current.AppliedIndex });
        await using var server = await StartAsync(firstShardId: null);

        await server.Placement.CreateCollectionAsync(Request);

        NewShardId.Should().BeGreaterThan(lostId + 1_000_000);
    }

    [Fact]
    public async Task FirstCreation_OnANodeWithAFirstShardId_GetsIt()
    {
        Initialize();
        await using var server = await StartAsync(firstShardId: 7001);

        await server.Placement.CreateCollectionAsync(Request);

        NewShardId.Should().Be(7001);
    }

    private void Initialize() =>
        cluster.Apply(new InitializeCluster(new ClusterIdentity(1, new string('a', 32)), ClusterSettings.OfNewCluster));

    private Task<RunningServer> StartAsync(ulong? firstShardId) => RunningServer.StartAsync(
        cluster,
        time,
        mapPeerEndpoints: null,
        options => options with { BackupDirectory = directory, FirstShardId = firstShardId });
}
