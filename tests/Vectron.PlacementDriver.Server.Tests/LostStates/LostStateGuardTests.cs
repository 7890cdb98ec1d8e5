using System.Diagnostics;
using System.Globalization;
using System.Text;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.LostStates;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.LostStates;

/// <summary>Workers call an empty node before its own tasks have run.</summary>
public sealed class LostStateGuardTests : IDisposable
{
    private const ulong SkippedIds = 1 << 20;

    private readonly string directory = Directory.CreateTempSubdirectory().FullName;
    private readonly FakeTimeProvider time = new(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
    private readonly RecordingLogger<OldBackupFinder> scanLog = new();
    private readonly InMemoryReplicationHost cluster;

    public LostStateGuardTests() => cluster = new(time);

    private IEnumerable<string> Warnings => scanLog.Lines.Select(line => line.Message);

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public async Task FirstCall_FromARunningWorker_SkipsIdsInsteadOfFreezing()
    {
        await using var server = await StartAsync();

        var response = await server.Placement.HeartbeatAsync(new() { WorkerId = "2", RunningShards = { 7 } });

        response.Ok.Should().BeFalse();
        (await RegisterAsync(server, "w1")).Should().BeGreaterThan(SkippedIds);
    }

    [Theory]
    [InlineData("utf-8", "\n", "saved.jsonl", "w1")]
    [InlineData("utf-16", "\r\n", "SAVED.JSONL", "W1")]
    public async Task FirstCall_FromAWorkerOfABackup_SkipsIds(string encoding, string newLine, string name, string host)
    {
        var text = CreateBackup('a', "w1").ReplaceLineEndings(newLine);
        await File.WriteAllTextAsync(Path.Combine(directory, name), text, Encoding.GetEncoding(encoding));
        await using var server = await StartAsync();

        (await RegisterAsync(server, host)).Should().BeGreaterThan(SkippedIds);
        Warnings.Should().BeEmpty();
    }

    [Theory]
    [InlineData(FeatureLevels.OldestServed, "write")]
    [InlineData(FeatureLevels.OldestServed, "search_only")]
    [InlineData(FeatureLevels.Newest, "write")]
    [InlineData(FeatureLevels.Newest, "search_only")]
    public async Task OldWorker_WhoseIdWasGivenToAnother_GetsNoListAndNoEpoch(int featureLevel, string capability)
    {
        cluster.Restore(cluster.Current with { FeatureLevel = featureLevel });
        await using var server = await StartAsync();
        (await RegisterAsync(server, "w1", capability)).Should().Be(1);
        (await RegisterAsync(server, "w2")).Should().Be(2);
        var old = new HeartbeatRequest { WorkerId = "1", RunningShards = { 7 } };
        await server.Placement.HeartbeatAsync(old);
        await server.Placement.HeartbeatAsync(new() { WorkerId = "1" });
        await server.Placement.HeartbeatAsync(new() { WorkerId = "2" });
        cluster.Apply(new CreateCollection("fresh", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();

        var response = await server.Placement.HeartbeatAsync(old);

        (response.Ok, response.AssignmentsEpoch).Should().Be((false, 0UL));
        response.Message.Should().Contain("shard 7, which this cluster never created");
        (await server.Placement.HeartbeatAsync(new() { WorkerId = "1" })).Message.Should().Contain("fresh");
    }

    [Fact]
    public async Task Backups_WhoseNewestLacksTheWorker_AreNoHint()
    {
        Save("newer", CreateBackup('a', "other", idleHost: "w2"));
        Save("older", CreateBackup('a', "w1"));
        await using var server = await StartAsync();

        (await RegisterAsync(server, "w1")).Should().Be(1);
    }

    [Theory]
    [InlineData(17, true)]
    [InlineData(1, false)]
    public async Task Backup_WithoutShards_IsAHintIfItsClusterHadSome(ulong nextShardId, bool isHint)
    {
        var old = new InMemoryReplicationHost(time);
        Initialize(old, 'a');
        old.Apply(WorkerRequests.ToCommand(CreateRegistration("w1")));
        Save("emptied", Serialize(old.Current with { NextShardId = nextShardId }));
        await using var server = await StartAsync();

        (await RegisterAsync(server, "w1") > SkippedIds).Should().Be(isHint);
    }

    [LinuxFact("creates a named pipe")]
    public async Task ForeignFile_IsReadOnlyToItsSecondLine()
    {
        // The pipe stays open, so a reader that waited for its end would never finish.
        Save("intact", CreateBackup('a', "w1"));
        var pipe = Path.Combine(directory, "events.jsonl");
        using var mkfifo = Process.Start("mkfifo", [pipe]);
        await mkfifo.WaitForExitAsync();
        await using var writer = new FileStream(pipe, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 0);
        writer.Write("{\"event\":1}\n{\"event\":2}\n"u8);
        await using var server = await StartAsync();

        (await RegisterAsync(server, "w1")).Should().BeGreaterThan(SkippedIds);
        Warnings.Should().ContainSingle().Which.Should().Match("*events.jsonl*not a backup*");
    }

    [Fact]
    public async Task Backup_BehindADamagedOneAndALaterCluster_IsStillFound()
    {
        Save("later-cluster", CreateBackup('b', "other", idleHost: "w2"));
        Save("cut", string.Join('\n', CreateBackup('a', "w1", idleHost: "w2").Split('\n')[..2]));
        Save("garbage", "[1]");
        Save("intact", CreateBackup('a', "w1"));
        await using var server = await StartAsync();

        (await RegisterAsync(server, "w1")).Should().BeGreaterThan(SkippedIds);
        Warnings.Should().HaveCount(2)
            .And.ContainMatch("*cut.jsonl*is truncated*").And.ContainMatch("*garbage.jsonl*not a backup*");
    }

    [Fact]
    public async Task MissingDirectory_OfANewInstallation_IsNoWarning()
    {
        await using var server = await StartAsync(Path.Combine(directory, "missing"));

        (await RegisterAsync(server, "w1")).Should().Be(1);
        time.Advance(TimeSpan.FromSeconds(1));
        (await RegisterAsync(server, "w2")).Should().Be(2);

        Warnings.Should().BeEmpty();
    }

    [LinuxFact("creates a named pipe")]
    public async Task HangingDirectory_LetsTheWorkerRegister_AndIsRecordedLater()
    {
        Save("intact", CreateBackup('a', "w1"));
        var pipe = Path.Combine(directory, "hanging.jsonl");
        using var mkfifo = Process.Start("mkfifo", [pipe]);
        await mkfifo.WaitForExitAsync();
        await using var server = await StartAsync();

        var registration = RegisterAsync(server, "w1");
        await Eventually.TrueAsync(() =>
        {
            if (scanLog.Lines.Count == 0)
            {
                time.Advance(TimeSpan.FromMilliseconds(250));
            }

            return registration.IsCompleted;
        });

        (await registration).Should().Be(1);
        Warnings.Should().ContainMatch("*takes too long*");

        await using (File.Open(pipe, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            File.Delete(pipe);
        }

        await server.Services.GetRequiredService<OldBackupFinder>().ScanAsync(TimeSpan.MaxValue);
        Initialize(cluster, 'b');
        var log = new RecordingLogger<LostStateMonitor>();
        var monitor = ActivatorUtilities.CreateInstance<LostStateMonitor>(server.Services, log);
        cluster.Apply(monitor.GetNextCommand()!);

        monitor.GetNextCommand().Should().BeNull();
        monitor.GetNextCommand().Should().BeNull();
        log.Lines.Should().ContainSingle().Which.Message.Should()
            .Match("*a state that these nodes lack*w1:9191*stop the*");
    }

    [Theory]
    [InlineData(FeatureLevels.OldestServed)]
    [InlineData(FeatureLevels.Newest)]
    public async Task UsedDisk_AtEveryLevel_GetsOnlyItsKnownId(int featureLevel)
    {
        cluster.Restore(cluster.Current with { FeatureLevel = featureLevel });
        await using var server = await StartAsync();
        var register = () => RegisterAsync(server, "w1", "has_data");

        var refusal = await register.Should().ThrowAsync<RpcException>().WithMessage("*gets no new id*");

        refusal.Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        cluster.Current.NextWorkerId.Should().Be(1);
        server.Services.GetRequiredService<ClientRefusalTracker>().Describe()
            .Should().ContainSingle(each => each.HasUnknownDisk && each.WorkerRaftAddress == "w1:9191");
        var id = await RegisterAsync(server, "w1");
        (await register()).Should().Be(id);
    }

    private static RegisterWorkerRequest CreateRegistration(string host, string capability = "write") =>
        new() { GrpcAddress = $"{host}:9090", RaftAddress = $"{host}:9191", Capabilities = { capability } };

    private static async Task<ulong> RegisterAsync(RunningServer server, string host, string capability = "write")
    {
        var response = await server.Placement.RegisterWorkerAsync(CreateRegistration(host, capability));
        return ulong.Parse(response.WorkerId, CultureInfo.InvariantCulture);
    }

    private static void Initialize(InMemoryReplicationHost host, char uid) =>
        host.Apply(new InitializeCluster(new ClusterIdentity(1, new string(uid, 32)), ClusterSettings.Default));

    // The empty list overrides the tasks, which are registered later. Their scans would empty a test's pipe.
    private Task<RunningServer> StartAsync(string? backupDirectory = null) => RunningServer.StartAsync(
        cluster,
        time,
        mapPeerEndpoints: null,
        options => options with { BackupDirectory = backupDirectory ?? directory },
        services => services
            .AddSingleton<IEnumerable<IScheduledTask>>([])
            .AddSingleton<ILogger<OldBackupFinder>>(scanLog));

    private void Save(string name, string text) => File.WriteAllText(Path.Combine(directory, $"{name}.jsonl"), text);

    // The idle worker registers last, so it holds no replica, and the backup has a higher log index.
    private string CreateBackup(char uid, string host, string? idleHost = null)
    {
        var old = new InMemoryReplicationHost(time);
        Initialize(old, uid);
        old.Apply(WorkerRequests.ToCommand(CreateRegistration(host)));
        old.Apply(WorkerRequests.ToCommand(new HeartbeatRequest { WorkerId = "1" }));
        old.Apply(new CreateCollection("docs", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
        if (idleHost is not null)
        {
            old.Apply(WorkerRequests.ToCommand(CreateRegistration(idleHost)));
        }

        return Serialize(old.Current);
    }

    private static string Serialize(PlacementSnapshot state)
    {
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(state, bytes);
        return Encoding.UTF8.GetString(bytes.ToArray());
    }
}
