using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>A state machine under test, with shorthand methods for common commands.</summary>
internal sealed class TestCluster
{
    private long lastLogIndex;

    /// <summary>Creates an empty cluster.</summary>
    /// <param name="featureLevel">Defaults to the newest level, which a real cluster reaches soon after its first start.</param>
    public TestCluster(int featureLevel = FeatureLevels.Newest) => Machine.Restore(PlacementSnapshot.Empty with
    {
        FeatureLevel = featureLevel,
        // By default, every replica counts as complete. Tests of incomplete replicas turn this setting off.
        Settings = ClusterSettings.Default with { TrustReplicas = featureLevel >= Level2.CompleteCopies ? 1 : null },
    });

    public PlacementStateMachine Machine { get; } = new();

    public PlacementSnapshot Current => Machine.Current;

    /// <summary>The time on the leader's clock, which becomes the timestamp of the next log entry.</summary>
    public long UnixMs { get; set; } = 1_000_000;

    /// <summary>Called after each log entry, with the state from before that entry.</summary>
    public Action<PlacementSnapshot>? OnApplied { get; set; }

    /// <summary>A cluster with workers 1 to <paramref name="count"/>, healthy and ready.</summary>
    public static TestCluster WithWorkers(int count, ClusterSettings? settings = null, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = new TestCluster(featureLevel);
        cluster.Apply(UpdateSettings.ForAll(settings ?? ClusterSettings.Default));
        for (var number = 1; number <= count; number++)
        {
            cluster.Register(number).Should().Be(CommandOutcome.Accepted((ulong)number));
            cluster.SendHeartbeat((ulong)number).IsAccepted.Should().BeTrue();
        }

        return cluster;
    }

    /// <summary>A cluster with one collection, "docs", whose only shard has id 1 and a replica on every worker.</summary>
    public static TestCluster WithOneShard(int workerCount = 3, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = WithWorkers(
            workerCount, new ClusterSettings { ShardsPerCollection = 1, ReplicationFactor = workerCount }, featureLevel);
        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        return cluster;
    }

    public static RegisterWorker Registration(int number, string zone = "", params string[] capabilities) => new(
        FormatAddress(number, 9190),
        FormatAddress(number, 9191),
        [.. capabilities],
        new WorkerResources(0, 0, 0),
        new WorkerLocation("", zone, ""),
        "");

    public CommandOutcome Apply(Command command, IdempotencyKey? key = null) =>
        Apply([new Proposal(Guid.Empty, command, key)]).Single();

    public ImmutableArray<CommandOutcome> Apply(ImmutableArray<Proposal> proposals)
    {
        var before = Current;
        var outcomes = Machine.Apply(new CommandBatch(UnixMs, proposals), ++lastLogIndex);
        OnApplied?.Invoke(before);
        return outcomes;
    }

    public CommandOutcome Register(int number, string zone = "", params string[] capabilities) =>
        Apply(Registration(number, zone, capabilities));

    public CommandOutcome SendHeartbeat(ulong worker, params (ulong Shard, ulong Leader)[] leaders) =>
        Apply(Heartbeat(worker) with { Leaders = [.. leaders.Select(report => new ShardLeaderReport(report.Shard, report.Leader))] });

    /// <summary>
    /// Sends a heartbeat from each worker. Each heartbeat reports the worker's shards as running, with the first
    /// replica as the leader.
    /// </summary>
    public void ReportLeaders()
    {
        foreach (var id in Current.Workers.Keys)
        {
            var hostedShards = Worker(id).Shards.Select(Shard).ToArray();
            Apply(Heartbeat(id) with
            {
                RunningShards = [.. hostedShards.Select(shard => shard.Id)],
                Leaders = [.. hostedShards.Select(shard => new ShardLeaderReport(shard.Id, shard.Replicas[0]))],
            });
        }
    }

    public CommandOutcome CreateCollection(string name) => Apply(new CreateCollection(name, 4, Distance.Cosine));

    /// <summary>Writes a shard directly into the state, instead of replaying the history that would produce it.</summary>
    public void SetShard(Shard shard)
    {
        var state = Current with { Shards = Current.Shards.SetItem(shard.Id, shard) };
        Machine.Restore(state with { AssignmentBytes = AssignmentBytes.Of(state) });
    }

    /// <summary>Gives these replicas of a shard a reason, and the others none.</summary>
    public void SetReasons(ulong shardId, CopyReason reason, params ulong[] workers) =>
        SetShard(Shard(shardId) with { CopyRecords = workers.Length == 0 ? null : [.. workers.Order().Select(id => new CopyRecord(id, reason, 0))] });

    public CommandOutcome DeleteCollection(string name) => Apply(new DeleteCollection(name));

    /// <summary>Advances the clock and marks these workers unhealthy, as the leader would after missed heartbeats.</summary>
    public void MarkUnhealthy(params ulong[] workers)
    {
        var silentWorkers = workers.Select(id => new SilentWorker(id, Worker(id).LastHeartbeatUnixMs));
        UnixMs += Current.Settings.UnhealthyAfterMs;
        Apply(new MarkWorkersUnhealthy([.. silentWorkers])).IsAccepted.Should().BeTrue();
    }

    /// <summary>Advances the clock past the timeout and marks these workers as down.</summary>
    public void MarkDown(params ulong[] workers)
    {
        MarkUnhealthy(workers);
        UnixMs += Current.Settings.DownAfterMs;
        Apply(new MarkWorkersDown([.. workers.Select(id => new SilentWorker(id, Worker(id).LastHeartbeatUnixMs))]));
        workers.Should().OnlyContain(id => Worker(id).IsDown);
    }

    public static RecordHeartbeat Heartbeat(ulong worker) => new(worker, WorkerLoad.None, [], [], [], []);

    public Worker Worker(ulong id) => Current.Workers[id];

    public Shard Shard(ulong id) => Current.Shards[id];

    public string GetAssignmentsJson(ulong worker)
    {
        var output = new ArrayBufferWriter<byte>();
        AssignmentList.Write(Current, Worker(worker), output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    public JsonElement GetAssignments(ulong worker) => JsonDocument.Parse(GetAssignmentsJson(worker)).RootElement;

    private static string FormatAddress(int number, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"worker-{number}:{port}");
}
