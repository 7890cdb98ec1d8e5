using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>A cluster has just started. It is still at level 1, and a reranker has already registered.</summary>
#pragma warning disable CA1001 // xunit disposes the fields through IAsyncLifetime.
public sealed class FeatureLevelRaiserTests : IAsyncLifetime
#pragma warning restore CA1001
{
    private InMemoryReplicationHost cluster = null!;
    private RunningServer server = null!;
    private PlacementDriverClient client = null!;

    public async Task InitializeAsync()
    {
        // The option stops the leader's own task, so only the call under test can raise the level.
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
        cluster = new(time, featureLevel: FeatureLevels.First);
        server = await RunningServer.StartAsync(
            cluster, time, mapPeerEndpoints: null, options => options with { MaxFeatureLevel = FeatureLevels.First });
        client = new(new PlacementDriverClientOptions { Addresses = [server.Channel.Target] });
        await Eventually.TrueAsync(() => cluster.Current.Peers.Count == 1);
        await server.Placement.RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = "r:1" });
    }

    public async Task DisposeAsync()
    {
        await client.DisposeAsync();
        await server.DisposeAsync();
    }

    [Fact]
    public async Task Import_RunsAtTheNewestLevelAndRecordsLateCopies()
    {
        await client.Admin.ImportClusterAsync(CreateImport(isDryRun: false));

        cluster.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
        cluster.Current.Shards[1].CopyRecords!.Value.Should().Equal(new CopyRecord(2, CopyReason.Late, 0));
    }

    [Fact]
    public async Task DryRuns_SucceedAndChangeNothing()
    {
        await client.Admin.ImportClusterAsync(CreateImport(isDryRun: true));
        await client.Admin.CanRestoreAsync(FeatureLevels.First);
        await client.Admin.CanRestoreAsync(FeatureLevels.Newest);

        cluster.Current.FeatureLevel.Should().Be(FeatureLevels.First);
        cluster.Current.Rerankers.Should().ContainSingle();
    }

    [Fact]
    public async Task Restore_OfALevel1Backup_RunsAtTheNewestLevel()
    {
        await RestoreLevel1BackupAsync();

        cluster.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
        cluster.Current.Freeze.Should().NotBeNull();
        cluster.Current.Rerankers.Should().BeEmpty();
    }

    [Theory]
    [InlineData(FeatureLevels.First)]
    [InlineData(FeatureLevels.EarlyRerankers - 1)]
    public async Task RestoreAndImport_LevelIsHeldBack_SayToStopTheRerankers(int maxLevel)
    {
        cluster.MaxFeatureLevel = maxLevel;
        Func<Task>[] calls =
        [
            () => client.Admin.ImportClusterAsync(CreateImport(isDryRun: true)),
            () => client.Admin.ImportClusterAsync(CreateImport(isDryRun: false)),
            () => client.Admin.CanRestoreAsync(),
            RestoreLevel1BackupAsync,
        ];

        foreach (var call in calls)
        {
            await call.Should().ThrowAsync<PlacementDriverException>().WithMessage("*stop the rerankers*node 1*");
        }
    }

    private static ImportClusterRequest CreateImport(bool isDryRun)
    {
        var shard = new ImportedShard
        {
            ShardId = 1,
            KeyRangeEnd = ulong.MaxValue,
            Epoch = 2,
            Replicas = { 1, 2 },
            LeaderId = 1,
        };
        var docs = new ImportedCollection
        {
            Name = "docs",
            Dimension = 4,
            Distance = "cosine",
            ReplicationFactor = 3,
            Shards = { shard },
        };
        return new ImportClusterRequest
        {
            ImportId = new string('a', 32),
            Source = "old:6001",
            Parts = 1,
            DryRun = isDryRun,
            Workers =
            {
                new ImportedWorker { WorkerId = 1, GrpcAddress = "w1:1", RaftAddress = "w1:2", Healthy = true },
                new ImportedWorker { WorkerId = 2, GrpcAddress = "w2:1", RaftAddress = "w2:2", Healthy = true },
            },
            Collections = { docs },
        };
    }

    private async Task RestoreLevel1BackupAsync()
    {
        using var backup = new MemoryStream();
        SnapshotCodec.Write(cluster.Current, backup, FeatureLevels.First);
        backup.Position = 0;
        await client.Admin.RestoreBackupAsync(backup);
    }
}
