using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Benchmarks.States;

/// <summary>
/// A standalone state machine that holds a cluster of a chosen size. All workers are ready and have the same number of
/// replicas. Every shard has a leader. The state is built directly, because placing a million shards through commands
/// takes minutes.
/// </summary>
internal sealed class SyntheticState
{
    /// <summary>The number of replicas on each worker.</summary>
    public const int ReplicasPerWorker = ShardsPerWorker * ReplicationFactor;

    private const int ShardsPerWorker = 10;
    private const int ReplicationFactor = 3;
    private const int MaxShardsPerCollection = 1_000;
    private const int Dimension = 128;
    private const long StartUnixMs = 1_700_000_000_000;

    private static SyntheticState? cached;

    private long appliedIndex = 1;
    private long nowUnixMs = StartUnixMs;
    private KeyRange[]? ranges;

    private SyntheticState(int workerCount, Action<string>? progress)
    {
        WorkerCount = workerCount;
        var shardCount = workerCount * ShardsPerWorker;
        var shardsPerCollection = Math.Min(shardCount, MaxShardsPerCollection);
        progress?.Invoke(FormattableString.Invariant($"building {workerCount} workers and {shardCount} shards"));
        var shards = new IdDictionary<Shard>().SetItems(
            Enumerable.Range(0, shardCount).Select(i => MakeShard(i, shardsPerCollection)).Select(shard => KeyValuePair.Create(shard.Id, shard)));
        var shardIdsByWorker = shards.Values.SelectMany(shard => shard.Replicas.Select(worker => (worker, shard.Id)))
            .ToLookup(replica => replica.worker, replica => replica.Id);
        var allWorkers = new IdDictionary<Worker>().SetItems(
            Enumerable.Range(1, workerCount).Select(id => KeyValuePair.Create((ulong)id, MakeWorker((ulong)id, shardIdsByWorker[(ulong)id]))));
        StateMachine.Restore(PlacementSnapshot.Empty with
        {
            AppliedIndex = appliedIndex,
            FeatureLevel = FeatureLevels.Newest,
            Revision = 1,
            ClockUnixMs = StartUnixMs,
            Identity = new ClusterIdentity(1, new string('a', 32)),
            Settings = ClusterSettings.Default with
            {
                MaxWorkers = workerCount,
                MaxShards = shardCount,
                ShardsPerCollection = Math.Min(shardsPerCollection, ClusterSettings.Default.ShardsPerCollection),
                ReplicationFactor = ReplicationFactor,
            },
            Workers = allWorkers,
            WorkerIdsByRaftAddress = allWorkers.Values.ToImmutableSortedDictionary(
                worker => worker.RaftAddress, worker => worker.Id, StringComparer.Ordinal),
            Shards = shards,
            Collections = shards.Values.GroupBy(shard => shard.Collection).Select(MakeCollection).ToImmutableSortedDictionary(
                collection => collection.Name, collection => collection, StringComparer.Ordinal),
            NextWorkerId = (ulong)workerCount + 1,
            NextShardId = (ulong)shardCount + 1,
        });
    }

    /// <summary>
    /// Returns a state with this many workers and ten times as many shards. The most recent state is cached, because
    /// large states are slow to build.
    /// </summary>
    /// <param name="workerCount">The number of workers, at least 10.</param>
    /// <param name="progress">Receives progress messages.</param>
    public static SyntheticState GetOrCreate(int workerCount, Action<string>? progress = null)
    {
        if (cached?.WorkerCount != workerCount)
        {
            cached = null;
            cached = new SyntheticState(workerCount, progress);
        }

        return cached;
    }

    /// <summary>The state machine.</summary>
    public PlacementStateMachine StateMachine { get; } = new();

    /// <summary>The number of workers. Their ids are consecutive and start at 1.</summary>
    public int WorkerCount { get; }

    /// <summary>Builds the next log entry from these commands.</summary>
    public CommandBatch CreateEntry(IEnumerable<Command> commands) =>
        new(++nowUnixMs, [.. commands.Select(command => new Proposal(Guid.CreateVersion7(), command))]);

    /// <summary>Applies an entry.</summary>
    public void Apply(CommandBatch entry) => StateMachine.Apply(entry, ++appliedIndex);

    /// <summary>Creates a worker's registration command.</summary>
    public static RegisterWorker CreateRegistration(ulong id) => new(
        string.Create(CultureInfo.InvariantCulture, $"worker-{id}.example.com:9090"),
        string.Create(CultureInfo.InvariantCulture, $"worker-{id}.example.com:9191"),
        [], new WorkerResources(8, 1L << 34, 1L << 40), new WorkerLocation("", "", ""), "");

    /// <summary>Creates a heartbeat that reports all of a worker's shards as running, with their leaders and progress.</summary>
    public RecordHeartbeat CreateHeartbeat(ulong id)
    {
        var worker = StateMachine.Current.Workers[id];
        ImmutableArray<ulong> running = [.. worker.Shards];
        return new RecordHeartbeat(
            id,
            new WorkerLoad(1_000_000, 1L << 33, 10_000, 50_000, 20_000, 1_000_000, running.Length),
            running,
            [.. running.Select(shard => new ShardLeaderReport(shard, StateMachine.Current.Shards[shard].Replicas[0]))],
            [],
            [.. running.Select(shard => new ShardProgressReport(shard, (ulong)nowUnixMs, 1))]);
    }

    private static Worker MakeWorker(ulong id, IEnumerable<ulong> shards)
    {
        var registration = CreateRegistration(id);
        return new Worker
        {
            Id = id,
            GrpcAddress = registration.GrpcAddress,
            RaftAddress = registration.RaftAddress,
            Resources = registration.Resources,
            State = WorkerState.Ready,
            Healthy = true,
            RegisteredUnixMs = StartUnixMs,
            LastHeartbeatUnixMs = StartUnixMs,
            Shards = [.. shards],
            AssignmentsRevision = 1,
        };
    }

    private Shard MakeShard(int shardIndex, int shardsPerCollection)
    {
        ImmutableArray<ulong> replicas =
            [.. Enumerable.Range(0, ReplicationFactor).Select(replica => (ulong)((((long)shardIndex * ReplicationFactor) + replica) % WorkerCount) + 1)];
        return new Shard
        {
            Id = (ulong)shardIndex + 1,

            // As in a real state, the shards of a collection share one instance of its name.
            Collection = string.Intern(string.Create(CultureInfo.InvariantCulture, $"collection-{shardIndex / shardsPerCollection}")),
            Dimension = Dimension,
            Distance = Distance.Cosine,
            Range = GetRanges(shardsPerCollection)[shardIndex % shardsPerCollection],
            Epoch = 1,
            ReplicationFactor = ReplicationFactor,
            Replicas = replicas,
            BootstrapMembers = replicas,
            Bootstrapped = true,
            LeaderId = replicas[0],
            LeaderViews = [.. replicas.Select(_ => replicas[0])],
            PlacementReason = CodedMessage.FromText("put there by a benchmark"),
        };
    }

    private static Collection MakeCollection(IGrouping<string, Shard> shards) => new()
    {
        Name = shards.Key,
        Dimension = Dimension,
        Distance = Distance.Cosine,
        ReplicationFactor = ReplicationFactor,
        Routes = RouteTable.Create(shards.Select(shard => (shard.Id, shard.Range))),
        CreatedUnixMs = StartUnixMs,
    };

    private KeyRange[] GetRanges(int shardCount) => ranges ??= KeyRange.SplitWhole(shardCount);
}
