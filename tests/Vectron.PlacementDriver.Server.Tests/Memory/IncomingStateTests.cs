using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

/// <summary>A node refuses a restore or an import that a member cannot hold, before it is in the log.</summary>
public sealed class IncomingStateTests : ServiceFixture
{
    // With the allowance of a tenth, this holds the node itself and a few hundred shards.
    private const long SmallHeapBytes = 20 << 20;

    private static readonly PlacementSnapshot Source = BusyFleet.Create(workerCount: 3, shardCount: 1_000);

    private BackupService.BackupServiceClient Backups => new(Server.Channel);

    private ImportService.ImportServiceClient Imports => new(Server.Channel);

    [Fact]
    public async Task Restore_ThatIsTooLarge_IsRefusedWithoutAnAnnouncedSize()
    {
        await SetLimitAsync(SmallHeapBytes);

        var failure = await FluentActions.Awaiting(() => RestoreAsync(WriteBackup()))
            .Should().ThrowAsync<PlacementDriverException>();

        failure.Which.StatusCode.Should().Be(StatusCode.ResourceExhausted);
        failure.Which.Detail.Should().Be(
            "the driver has too little memory: the backup, with 3 workers and 1000 shards, needs a heap of at least "
            + "28.8 MiB, but the heap limit is 20 MiB on node 1. Give every node more than 38.4 MiB of memory, "
            + "because the heap gets three quarters of a container's. Then try again");
        Replication.Current.Should().Match<PlacementSnapshot>(
            state => state.Shards.Count == 0 && state.IncomingBackup == null && state.Freeze == null);
    }

    [Fact]
    public async Task Restore_OfAClusterBeyondItsLimit_FitsIntoTheSameMemory()
    {
        await SetLimitAsync((long)(MemoryEstimate.Of(Source) / 1.09));

        await RestoreAsync(WriteBackup());

        Replication.Current.Shards.Should().HaveCount(1_000);
    }

    [Fact]
    public async Task Restore_ThatFitsOnlyWithoutItsAssignmentLists_IsRefused()
    {
        await SetLimitAsync((long)(MemoryEstimate.Of(Source) / 1.15));

        var failure = await FluentActions.Awaiting(() => RestoreAsync(WriteBackup()))
            .Should().ThrowAsync<PlacementDriverException>();

        failure.Which.StatusCode.Should().Be(StatusCode.ResourceExhausted);
    }

    [Fact]
    public async Task Restore_ThatCannotBeCounted_IsRefusedAsDamaged()
    {
        await SetLimitAsync(1 << 30);

        var failure = await FluentActions.Awaiting(() => RestoreAsync(WriteBackup()[..^200]))
            .Should().ThrowAsync<PlacementDriverException>();

        failure.Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        failure.Which.Detail.Should().StartWith("the backup cannot be restored: the file");
    }

    [Fact]
    public async Task Upload_BeyondAQuarterOfTheHeap_IsRefused()
    {
        await SetLimitAsync(4 * RestoreRule.MaxPartBytes);
        var id = (await Backups.BeginRestoreAsync(new())).RestoreId;
        var data = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(RestoreRule.MaxPartBytes));
        await Backups.AddRestorePartAsync(new() { RestoreId = id, Data = data });

        var status = await GetFailureStatusAsync(
            Backups.AddRestorePartAsync(new() { RestoreId = id, Number = 1, Data = data }));

        status.StatusCode.Should().Be(StatusCode.ResourceExhausted);
        Replication.Current.IncomingBackup!.Parts.Should().ContainSingle();
    }

    [Fact]
    public async Task AnnouncedSize_ThatIsTooLarge_IsRefusedBeforeAnythingIsWritten()
    {
        await SetLimitAsync(SmallHeapBytes);
        var import = CreateImportPart(part: 0);
        import.Size = new StateSize { Shards = 1_000 };
        var absurd = new StateSize
        {
            SearchOnlyWorkers = uint.MaxValue,
            Shards = uint.MaxValue,
            Replicas = ulong.MaxValue,
            NameBytes = ulong.MaxValue,
            AddressBytes = ulong.MaxValue,
        };

        Status[] refusals =
        [
            await GetFailureStatusAsync(Imports.ImportClusterAsync(import)),
            await GetFailureStatusAsync(Backups.BeginRestoreAsync(new() { Size = absurd })),
            await GetFailureStatusAsync(Backups.BeginRestoreAsync(new() { Size = new() { FormerHosts = 100_000 } })),
            await GetFailureStatusAsync(Backups.BeginRestoreAsync(new() { Size = new() { OtherBytes = 2 << 20 } })),
        ];

        refusals.Should().OnlyContain(status => status.StatusCode == StatusCode.ResourceExhausted);
        Replication.Current.Freeze.Should().BeNull();
    }

    [Fact]
    public async Task Import_WhosePartsTogetherAreTooLarge_IsRefusedAtThePartThatDoesNotFit()
    {
        await SetLimitAsync(22 << 20);
        await Imports.ImportClusterAsync(CreateImportPart(part: 0));

        var status = await GetFailureStatusAsync(Imports.ImportClusterAsync(CreateImportPart(part: 1)));

        status.StatusCode.Should().Be(StatusCode.ResourceExhausted);
        status.Detail.Should().Contain("the import, with 2 workers and 1024 shards, needs a heap of at least");
        Replication.Current.Shards.Should().HaveCount(512);
    }

    // Each of the two parts has a worker, and a collection of 512 shards on it.
    private static ImportClusterRequest CreateImportPart(int part)
    {
        const ulong KeysPerShard = 1UL << 55;
        var workerId = (ulong)part + 1;
        var shards = Enumerable.Range(0, 512).Select(index => new ImportedShard
        {
            ShardId = (workerId * 1_000) + (ulong)index,
            KeyRangeStart = (ulong)index * KeysPerShard,
            KeyRangeEnd = ((ulong)index * KeysPerShard) + (KeysPerShard - 1),
            Epoch = 1,
            Replicas = { workerId },
            LeaderId = workerId,
        });
        var worker = new ImportedWorker
        {
            WorkerId = workerId,
            GrpcAddress = $"w{workerId}:1",
            RaftAddress = $"w{workerId}:2",
            Healthy = true,
        };
        var collection = new ImportedCollection
        {
            Name = $"docs{part}",
            Dimension = 4,
            Distance = "cosine",
            ReplicationFactor = 1,
            Shards = { shards },
        };
        return new ImportClusterRequest
        {
            ImportId = new string('a', 32),
            Source = "old",
            Part = part,
            Parts = 2,
            Workers = { worker },
            Collections = { collection },
        };
    }

    private byte[] WriteBackup()
    {
        using var backup = new MemoryStream();
        SnapshotCodec.Write(Source with { Identity = Replication.Current.Identity }, backup);
        return backup.ToArray();
    }

    private async Task RestoreAsync(byte[] backup)
    {
        await using var client = new PlacementDriverClient(new() { Addresses = [Server.Channel.Target] });
        await client.Admin.RestoreBackupAsync(new MemoryStream(backup));
    }

    private async Task SetLimitAsync(long bytes)
    {
        Replication.HeapLimitBytes = bytes;
        await Server.Services.GetRequiredService<MemberMonitor>().SurveyAsync(CancellationToken.None);
    }
}
