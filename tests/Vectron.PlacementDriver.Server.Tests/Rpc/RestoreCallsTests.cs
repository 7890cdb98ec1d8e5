using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using BackupService = Vectron.PlacementDriver.Protocol.Admin.V1.BackupService;
using RestoreMonitor = Vectron.PlacementDriver.Server.Backups.RestoreMonitor;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Takes a backup from one server and restores it into another, over gRPC.</summary>
public sealed class RestoreCallsTests : ServiceFixture
{
    [Fact]
    public async Task RestoreBackup_OfAnotherCluster_RestoresItsStateAndFreezes()
    {
        var backupBytes = await TakeBackupOfAnotherClusterAsync();
        await using var client = CreateClient();
        var progress = new List<long>();

        var target = (await client.Admin.CanRestoreAsync()).Value;
        var restored = await client.Admin.RestoreBackupAsync(new MemoryStream(backupBytes), "tape 7", new ProgressRecorder(progress));

        target.RestoreId.Should().Be(0);
        target.ClusterUid.Should().Be(Replication.Current.Identity!.Uid);
        (restored.Workers, restored.Collections, restored.Shards).Should().Be((3, 1, 16));
        restored.NextShardId.Should().Be(17 + (1 << 20));
        progress.Should().NotBeEmpty();
        progress[^1].Should().Be(backupBytes.Length);
        Replication.Current.Freeze!.Reason.ToString().Should().Be("it was restored from a backup: tape 7");
        Replication.Current.Peers.Should().ContainSingle("the restore keeps this cluster's nodes");
        var heartbeat = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "2" });
        (heartbeat.Ok, heartbeat.Message).Should().Be((true, "[]"));
        (await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" })).Shards.Should().HaveCount(16);

        // A second restore is refused, because a backup can only be restored into a new, unused cluster.
        (await GetFailureStatusAsync(CreateBackupClient().BeginRestoreAsync(new BeginRestoreRequest { DryRun = true }))).Detail.Should().Contain("is not new");
    }

    [Fact]
    public async Task RestoreBackup_OfADamagedFile_IsRefusedAndDiscarded()
    {
        var backupBytes = await TakeBackupOfAnotherClusterAsync();
        backupBytes[backupBytes.Length / 2] ^= 1;
        await using var client = CreateClient();

        var failure = await FluentActions.Awaiting(() => client.Admin.RestoreBackupAsync(new MemoryStream(backupBytes)))
            .Should().ThrowAsync<PlacementDriverException>();

        failure.Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        failure.Which.Detail.Should().StartWith("the backup cannot be restored: snapshot: ");
        Replication.Current.IncomingBackup.Should().BeNull();
        Replication.Current.Freeze.Should().BeNull("the cluster is empty again");
    }

    [Fact]
    public async Task RestoreBackup_WhoseFileCannotBeRead_IsAbandoned()
    {
        await using var client = CreateClient();

        await FluentActions.Awaiting(() => client.Admin.RestoreBackupAsync(new BrokenStream())).Should().ThrowAsync<IOException>();

        Replication.Current.IncomingBackup.Should().BeNull();
        Replication.Current.History.Entries.Last().Text.ToString().Should().Be("the restore of a backup was abandoned: its sender gave up");
    }

    [Fact]
    public async Task RestoreBackup_OfAnUnsupportedFeatureLevel_IsRefusedBeforeAnythingIsWritten()
    {
        var backupBytes = await TakeBackupOfAnotherClusterAsync();
        var olderCluster = new InMemoryReplicationHost(Time, featureLevel: FeatureLevels.OldestServed)
        {
            MaxFeatureLevel = FeatureLevels.OldestServed,
        };
        await using var server = await RunningServer.StartAsync(olderCluster, Time);
        await Eventually.TrueAsync(() => olderCluster.Current.Peers.Count == 1);
        var before = olderCluster.Current;
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [server.Channel.Target] });

        var checkFailure = await FluentActions.Awaiting(() => client.Admin.CanRestoreAsync(FeatureLevels.Newest)).Should().ThrowAsync<PlacementDriverException>();
        var restoreFailure = await FluentActions.Awaiting(() => client.Admin.RestoreBackupAsync(new MemoryStream(backupBytes))).Should().ThrowAsync<PlacementDriverException>();

        checkFailure.Which.Detail.Should().Be(restoreFailure.Which.Detail).And.StartWith(
            $"the backup was made at feature level {FeatureLevels.Newest}, and this cluster is at level 13. "
            + $"These nodes do not support level {FeatureLevels.Newest} or do not answer: node 1. ");
        olderCluster.Current.Should().BeSameAs(before);
    }

    [Theory]
    [InlineData(FeatureLevels.First)]
    [InlineData(Level6.RestoredRoutes - 1)]
    [InlineData(FeatureLevels.OldestServed)]
    public async Task RestoreBackup_OfAnEarlierLevel_KeepsTheClustersLevel(int version)
    {
        var backupBytes = await TakeBackupOfAnotherClusterAsync(version);
        var newCluster = new InMemoryReplicationHost(Time);
        await using var server = await RunningServer.StartAsync(newCluster, Time);
        await Eventually.TrueAsync(() => newCluster.Current.Peers.Count == 1);
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [server.Channel.Target] });

        await client.Admin.RestoreBackupAsync(new MemoryStream(backupBytes));

        newCluster.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
        newCluster.Current.Freeze!.EpochsRaisedBy.Should().NotBeNull();
        newCluster.Current.Collections.Should().ContainKey("docs");
    }

    // The first message says that the request's data is empty, but must be 1 to 262144 bytes long.
    [Theory]
    [InlineData(0, StatusCode.InvalidArgument, "data of 0 bytes must be 1 to 262144 bytes")]
    [InlineData(5, StatusCode.FailedPrecondition, "restore 77 is not in progress")]
    public async Task AddRestorePart_InvalidRequest_FailsWithTheReason(int byteCount, StatusCode code, string expected)
    {
        var status = await GetFailureStatusAsync(CreateBackupClient().AddRestorePartAsync(
            new AddRestorePartRequest { RestoreId = 77, Data = ByteString.CopyFrom(new byte[byteCount]) }));

        (status.StatusCode, status.Detail).Should().Match(((StatusCode Code, string Detail) actual) =>
            actual.Code == code && actual.Detail.StartsWith(expected));
    }

    [Fact]
    public async Task FinishRestore_WithoutAChecksum_IsRefused() =>
        (await GetFailureStatusAsync(CreateBackupClient().FinishRestoreAsync(new FinishRestoreRequest { RestoreId = 1 }))).Detail
            .Should().Be("sha256 '' must be 64 lower-case hex digits");

    [Fact]
    public async Task RestoreMonitor_NoPartArrivesInTime_AbandonsTheRestore()
    {
        var beginResponse = await CreateBackupClient().BeginRestoreAsync(new BeginRestoreRequest());
        await CreateBackupClient().AddRestorePartAsync(new AddRestorePartRequest { RestoreId = beginResponse.RestoreId, Data = ByteString.CopyFrom(1) });
        var monitor = new RestoreMonitor(Replication, Time);

        monitor.GetNextCommand().Should().BeNull();
        Time.Advance(RestoreRule.PartTimeout - TimeSpan.FromSeconds(1));
        monitor.GetNextCommand().Should().BeNull();
        await CreateBackupClient().AddRestorePartAsync(
            new AddRestorePartRequest { RestoreId = beginResponse.RestoreId, Number = 1, Data = ByteString.CopyFrom(2) });
        monitor.GetNextCommand().Should().BeNull("a new part has arrived");
        var staleCommand = new AbandonRestore(beginResponse.RestoreId, 1, "");
        Replication.Apply(staleCommand).IsAccepted.Should().BeFalse();
        Time.Advance(RestoreRule.PartTimeout);

        // The server runs its own RestoreMonitor, which may abandon the restore first.
        var command = monitor.GetNextCommand();
        command.Should().BeOneOf(null, new AbandonRestore(beginResponse.RestoreId, 2, "no part arrived for 10 minutes"));
        if (command is not null)
        {
            Replication.Apply(command);
        }

        await Eventually.TrueAsync(() => Replication.Current.IncomingBackup is null);
        Replication.Current.History.Entries.Last().Text.ToString().Should().Be("the restore of a backup was abandoned: no part arrived for 10 minutes");
    }

    private async Task<byte[]> TakeBackupOfAnotherClusterAsync(int version = FeatureLevels.Newest)
    {
        var otherCluster = new InMemoryReplicationHost(Time);
        await using var server = await RunningServer.StartAsync(otherCluster, Time);
        await Eventually.TrueAsync(() => otherCluster.Current.Peers.Count == 1);
        for (var i = 1; i <= 3; i++)
        {
            await server.Placement.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"w{i}:1", RaftAddress = $"w{i}:2" });
            await server.Placement.HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{i}" });
        }

        await server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        using var backup = new MemoryStream();
        SnapshotCodec.Write(otherCluster.Current, backup, version);
        SnapshotCodec.Read(new MemoryStream(backup.ToArray())).Shards.Should().HaveCount(16);
        return backup.ToArray();
    }

    private PlacementDriverClient CreateClient() => new(new PlacementDriverClientOptions { Addresses = [Server.Channel.Target] });

    private BackupService.BackupServiceClient CreateBackupClient() => new(Server.Channel);

    private sealed class ProgressRecorder(List<long> values) : IProgress<long>
    {
        public void Report(long value) => values.Add(value);
    }

    private sealed class BrokenStream : MemoryStream
    {
        private bool hasReadOnce;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (hasReadOnce)
            {
                throw new IOException("simulated disk failure");
            }

            hasReadOnce = true;
            return ValueTask.FromResult(buffer.Length);
        }
    }
}
