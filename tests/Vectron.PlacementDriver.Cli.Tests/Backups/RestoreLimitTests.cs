using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>The limits of memory and time for a restore or an import.</summary>
[Collection(SharedCluster.Name)]
public sealed class RestoreLimitTests : IDisposable
{
    private readonly string backupPath = Path.GetTempFileName();

    public RestoreLimitTests()
    {
        using var file = File.Create(backupPath);
        SnapshotCodec.Write(BusyFleet.Create(workerCount: 3, shardCount: 1_000), file);
    }

    public void Dispose() => File.Delete(backupPath);

    [Theory]
    [InlineData("--dry-run")]
    [InlineData("--yes")]
    public async Task Restore_ThatIsTooLarge_IsRefusedBeforeAnythingIsSent(string option)
    {
        var cluster = new InMemoryReplicationHost(TimeProvider.System) { HeapLimitBytes = 20 << 20 };
        await using var server = await RunningServer.StartAsync(cluster, TimeProvider.System);
        await Eventually.TrueAsync(() => cluster.Current.Peers.Count == 1);
        var history = cluster.Current.History;

        var run = await InProcessCli.RunAsync("restore", backupPath, option, "--address", server.Channel.Target);

        run.ExitCode.Should().Be((int)ExitCode.Refused, run.ToString());
        run.Errors.Should().Contain("3 workers and 1000 shards").And.Contain("28.8 MiB");
        cluster.Current.History.Should().BeSameAs(history);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restore_ThatGetsNoAnswer_EndsAtTheTimeout()
    {
        await using var node = await FakeDriverNode.StartAsync((request, _) => request switch
        {
            BeginRestoreRequest => Answer(new BeginRestoreResponse { RestoreId = 1, MostPartBytes = 1 << 20 }),
            AddRestorePartRequest => Answer(new AddRestorePartResponse()),
            _ => throw new RpcException(new Status(StatusCode.Unavailable, "the node is stopping")),
        });

        var run = await InProcessCli.RunAsync(
            "restore", backupPath, "--yes", "--address", node.Address, "--timeout", "2s").WaitAsync(Eventually.Limit);

        run.ExitCode.Should().Be((int)ExitCode.Unreachable, run.ToString());
        run.Errors.Should().Contain("the node is stopping");

        static Task<IMessage> Answer(IMessage response) => Task.FromResult(response);
    }

    [Fact]
    public void SizeOfAnImport_CoversAllParts()
    {
        var part = new ImportClusterRequest
        {
            Workers = { new ImportedWorker { RaftAddress = "w:1" }, new ImportedWorker { SearchOnly = true } },
            Collections =
            {
                new ImportedCollection { Name = "docs", ReplicationFactor = 3, Shards = { new ImportedShard() } },
            },
        };

        ImportRequestBuilder.Measure([part, part]).Should().Be(new StateSize
        {
            Workers = 4,
            SearchOnlyWorkers = 2,
            Collections = 2,
            Shards = 2,
            Replicas = 6,
            NameBytes = 24,
            AddressBytes = 6,
        });
    }
}
