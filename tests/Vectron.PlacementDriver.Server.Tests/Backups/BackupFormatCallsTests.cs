using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

/// <summary>The formats in which a cluster gives and takes backups.</summary>
public sealed class BackupFormatCallsTests
{
    private const int WayBack = FeatureLevels.OldestServed;

    private readonly InMemoryReplicationHost cluster = new(TimeProvider.System);

    [Theory]
    [InlineData(FeatureLevels.Newest, 0, FeatureLevels.Newest)]
    [InlineData(FeatureLevels.Newest, FeatureLevels.Newest + 1, FeatureLevels.Newest)]
    [InlineData(FeatureLevels.Newest, WayBack, WayBack)]
    [InlineData(WayBack, 0, WayBack)]
    [InlineData(WayBack, FeatureLevels.Newest, WayBack)]
    public async Task TakeBackup_GivesTheClustersFormatUnlessALowerOneIsNamed(int level, uint maxVersion, int format)
    {
        cluster.Restore(cluster.Current with { FeatureLevel = level });

        var (description, file) = await TakeBackupAsync(maxVersion);

        SnapshotCodec.Read(new MemoryStream(file)).FeatureLevel.Should().Be(format);
        description.Omissions.Should().BeEmpty();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(WayBack - 1)]
    public async Task TakeBackup_InAFormatThatIsNotServed_IsRefused(uint maxVersion)
    {
        var take = () => TakeBackupAsync(maxVersion);

        await take.Should().ThrowAsync<RpcException>()
            .WithMessage($"*InvalidArgument*backup format {maxVersion} is no longer written: the oldest is 13*");
    }

    [Fact]
    public async Task TakeBackup_InTheFormerFormat_KeepsRevocationsAndNodeIds()
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 1, cluster.NowUnixMs);
        var shard = state.Shards.Values.Single();
        shard = shard with { Nodes = [new ReplicaNode((1UL << 32) | shard.Replicas[0])] };
        cluster.Restore(state with { Shards = state.Shards.SetItem(shard.Id, shard) });
        cluster.Apply(new StateMachine.Access.RevokeName("tom", IssuedUpToUnixMs: 1)).IsAccepted.Should().BeTrue();

        var (_, file) = await TakeBackupAsync(WayBack);

        var saved = SnapshotCodec.Read(new MemoryStream(file), maxFeatureLevel: WayBack);
        saved.Revocations!.Value.Should().ContainSingle(entry => entry.IsBlocked);
        saved.Shards[shard.Id].Nodes.Should().NotBeNull();
    }

    [Fact]
    public async Task Restore_WhileTheRaiseIsStillToCome_SaysToTryAgain()
    {
        cluster.Restore(cluster.Current with { FeatureLevel = WayBack });
        await using var server = await RunningServer.StartAsync(cluster, TimeProvider.System);

        var begin = () => new BackupService.BackupServiceClient(server.Channel)
            .BeginRestoreAsync(new() { Version = FeatureLevels.Newest }).ResponseAsync;

        await begin.Should().ThrowAsync<RpcException>().WithMessage("*FailedPrecondition*again in a few seconds*");
    }

    private async Task<(BackupDescription Description, byte[] File)> TakeBackupAsync(uint maxVersion)
    {
        await using var server = await RunningServer.StartAsync(cluster, TimeProvider.System);
        using var call = new BackupService.BackupServiceClient(server.Channel)
            .TakeBackup(new() { MaxVersion = maxVersion });
        var parts = await call.ResponseStream.ReadAllAsync().ToArrayAsync();
        return (parts[0].Description, [.. parts.SelectMany(part => part.Data)]);
    }
}
