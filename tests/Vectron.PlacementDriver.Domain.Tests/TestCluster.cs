using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Domain.Tests;

/// <summary>A state machine under test, with shorthand methods for common commands.</summary>
internal sealed class TestCluster
{
    private long index;

    /// <summary>Creates an empty cluster.</summary>
    /// <param name="featureLevel">Defaults to the newest level, which a real cluster reaches soon after its first start.</param>
    public TestCluster(int featureLevel = FeatureLevels.Newest) => Machine.Restore(PlacementSnapshot.Empty with
    {
        FeatureLevel = featureLevel,
        // New replicas count as complete. Tests of incomplete replicas turn this off.
        Settings = ClusterSettings.Default with { TrustReplicas = featureLevel >= FeatureLevels.CompleteCopies ? 1 : null },
    });

    public PlacementStateMachine Machine { get; } = new();

    public PlacementSnapshot Current => Machine.Current;

    /// <summary>The leader's clock at the next command.</summary>
    public long UnixMs { get; set; } = 1_000_000;

    /// <summary>Called after each log entry, with the state from before that entry.</summary>
    public Action<PlacementSnapshot>? Applied { get; set; }

    /// <summary>A cluster with workers 1 to <paramref name="count"/>, healthy and ready.</summary>
    public static TestCluster WithWorkers(int count, ClusterSettings? settings = null, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = new TestCluster(featureLevel);
        cluster.Do(UpdateSettings.To(settings ?? ClusterSettings.Default));
        for (var number = 1; number <= count; number++)
        {
            cluster.Register(number).Should().Be(CommandOutcome.Accepted((ulong)number));
            cluster.Beat((ulong)number).IsAccepted.Should().BeTrue();
        }

        return cluster;
    }

    /// <summary>A cluster with one collection "docs" of one shard, id 1, on all of its workers.</summary>
    public static TestCluster WithOneShard(int workers = 3, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = WithWorkers(
            workers, new ClusterSettings { ShardsPerCollection = 1, ReplicationFactor = workers }, featureLevel);
        cluster.Create("docs").IsAccepted.Should().BeTrue();
        return cluster;
    }

    public static RegisterWorker Registration(int number, string zone = "", params string[] capabilities) => new(
        Address(number, 9190),
        Address(number, 9191),
        [.. capabilities],
        new WorkerResources(0, 0, 0),
        new WorkerLocation("", zone, ""),
        "");

    public CommandOutcome Do(Command command, IdempotencyKey? key = null) =>
        Do([new Proposal(Guid.Empty, command, key)]).Single();

    public ImmutableArray<CommandOutcome> Do(ImmutableArray<Proposal> proposals)
    {
        var before = Current;
        var outcomes = Machine.Apply(new CommandBatch(UnixMs, proposals), ++index);
        Applied?.Invoke(before);
        return outcomes;
    }

    public CommandOutcome Register(int number, string zone = "", params string[] capabilities) =>
        Do(Registration(number, zone, capabilities));

    public CommandOutcome Beat(ulong worker, params (ulong Shard, ulong Leader)[] leaders) =>
        Do(Heartbeat(worker) with { Leaders = [.. leaders.Select(view => new ShardLeaderReport(view.Shard, view.Leader))] });

    /// <summary>
    /// Sends a heartbeat from each worker. Each heartbeat reports the worker's shards as running, with the first
    /// replica as the leader.
    /// </summary>
    public void ReportLeaders()
    {
        foreach (var id in Current.Workers.Keys)
        {
            var hostedShards = Worker(id).Shards.Select(Shard).ToArray();
            Do(Heartbeat(id) with
            {
                RunningShards = [.. hostedShards.Select(shard => shard.Id)],
                Leaders = [.. hostedShards.Select(shard => new ShardLeaderReport(shard.Id, shard.Replicas[0]))],
            });
        }
    }

    public CommandOutcome Create(string name) => Do(new CreateCollection(name, 4, Distance.Cosine));

    /// <summary>Writes a shard directly into the state, instead of replaying the history that would produce it.</summary>
    public void Put(Shard shard) => Machine.Restore(Current with { Shards = Current.Shards.SetItem(shard.Id, shard) });

    public CommandOutcome Delete(string name) => Do(new DeleteCollection(name));

    /// <summary>Advances the clock and marks these workers unhealthy, as the leader would after missed heartbeats.</summary>
    public void Silence(params ulong[] workers)
    {
        var findings = workers.Select(id => new SilentWorker(id, Worker(id).LastHeartbeatUnixMs));
        UnixMs += Current.Settings.UnhealthyAfterMs;
        Do(new MarkWorkersUnhealthy([.. findings])).IsAccepted.Should().BeTrue();
    }

    /// <summary>Advances the clock until these workers count as down, and marks them.</summary>
    public void MarkDown(params ulong[] workers)
    {
        Silence(workers);
        UnixMs += Current.Settings.DownAfterMs;
        Do(new MarkWorkersDown([.. workers.Select(id => new SilentWorker(id, Worker(id).LastHeartbeatUnixMs))]));
        workers.Should().OnlyContain(id => Worker(id).IsDown);
    }

    public static RecordHeartbeat Heartbeat(ulong worker) => new(worker, WorkerLoad.None, [], [], [], []);

    public Worker Worker(ulong id) => Current.Workers[id];

    public Shard Shard(ulong id) => Current.Shards[id];

    public string ListJson(ulong worker)
    {
        var output = new ArrayBufferWriter<byte>();
        AssignmentList.Write(Current, Worker(worker), output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    public JsonElement List(ulong worker) => JsonDocument.Parse(ListJson(worker)).RootElement;

    private static string Address(int number, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"worker-{number}:{port}");
}
