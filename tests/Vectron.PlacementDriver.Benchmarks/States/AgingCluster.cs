using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.States;

/// <summary>
/// A cluster whose workers and nodes are all replaced every month, while some tenants come and go. Moves are written
/// straight into the state, because millions of real ones would take hours. Everything else is a real command.
/// </summary>
internal sealed class AgingCluster
{
    public const int WorkerCount = 60;
    public const int ShardsPerCollection = 160;

    private const int NodeCount = 3;
    private const int ShortLivedTenantCount = 5;
    private const int ShardsPerShortLivedTenant = 16;
    private const long MonthMs = 30 * TimeSpan.MillisecondsPerDay;

    private readonly PlacementStateMachine machine = new();
    private long nowUnixMs;
    private int month;

    /// <param name="collectionCount">The number of collections that stay for good.</param>
    /// <param name="startUnixMs">When the cluster is founded.</param>
    public AgingCluster(int collectionCount, long startUnixMs)
    {
        nowUnixMs = startUnixMs;
        machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest });
        var settings = ClusterSettings.Default with { ShardsPerCollection = ShardsPerCollection };
        Apply([new InitializeCluster(new ClusterIdentity(1, new string('a', 32)), settings)]);
        AddNodes();
        _ = AddWorkers();
        Apply(Enumerable.Range(0, collectionCount).Select(i => new CreateCollection(GetName(i), 128, Distance.Cosine)));
        AddShortLivedTenants();
    }

    /// <summary>The state. Setting it stands for a restart.</summary>
    public PlacementSnapshot State
    {
        get => machine.Current;
        set => machine.Restore(value);
    }

    /// <summary>The name of a collection that stays for good.</summary>
    public static string GetName(int collection) => FormattableString.Invariant($"tenant-{collection}");

    public void PassMonth()
    {
        Apply(GetShortLivedNames().Select(name => new DeleteCollection(name)));
        SendHeartbeats();
        month++;
        nowUnixMs += MonthMs;
        AddNodes();
        ulong[] oldIds = [.. State.Workers.Keys];
        MoveAllReplicas(oldIds.Zip(AddWorkers()).ToDictionary());
        Apply(oldIds.Select(id => new RemoveWorker(id)));
        AddShortLivedTenants();
    }

    // Addresses have the usual length of a cloud's host names.
    private static string GetAddress(ulong id, int port) =>
        FormattableString.Invariant($"ip-10-0-{id / 256}-{id % 256}.ec2.internal:{port}");

    private IEnumerable<string> GetShortLivedNames() =>
        Enumerable.Range(0, ShortLivedTenantCount).Select(i => FormattableString.Invariant($"trial-{month}-{i}"));

    private void AddShortLivedTenants()
    {
        var options = new CollectionOptions(ShardsPerShortLivedTenant, 0, CollectionPlacement.Default, false, false);
        Apply(GetShortLivedNames().Select(name => new CreateCollection(name, 128, Distance.Cosine) { Options = options }));
        SendHeartbeats();
    }

    private void AddNodes() => Apply(Enumerable.Range((month * NodeCount) + 1, NodeCount).Select(id =>
        CreateNodeRegistration((ulong)id)));

    private static RegisterPeer CreateNodeRegistration(ulong id) =>
        new(id, GetAddress(id, 6001), GetAddress(id, 7001), Incarnation: new string('b', 32), Version: "1.0.0");

    private ulong[] AddWorkers()
    {
        var firstId = State.NextWorkerId;
        ulong[] ids = [.. Enumerable.Range(0, WorkerCount).Select(i => firstId + (ulong)i)];
        Apply(ids.Select(id => BusyFleet.CreateRegistration(id) with
        {
            GrpcAddress = GetAddress(id, 9090),
            RaftAddress = GetAddress(id, 9191),
        }));
        Apply(ids.Select(id => BusyFleet.CreateHeartbeat(State, id)));
        return ids;
    }

    // The second round shows every worker what the first has changed.
    private void SendHeartbeats()
    {
        for (var round = 0; round < 2; round++)
        {
            Apply(State.Workers.Keys.Select(id => BusyFleet.CreateHeartbeat(State, id)));
        }
    }

    private void MoveAllReplicas(Dictionary<ulong, ulong> newIdsByOld)
    {
        var workers = State.Workers.ToBuilder();
        foreach (var (oldId, newId) in newIdsByOld)
        {
            workers[newId] = workers[newId] with { Shards = workers[oldId].Shards };
            workers[oldId] = workers[oldId] with { Shards = [], ShardLoads = [], Indexes = null };
        }

        var shards = State.Shards.Values.Select(shard => KeyValuePair.Create(shard.Id, Move(shard, newIdsByOld)));
        State = State with
        {
            Workers = workers.ToImmutable(),
            Shards = State.Shards.SetItems(shards),
            FormerHostCount = State.FormerHostCount + State.Shards.Values.Sum(shard => shard.Replicas.Length),
        };
    }

    private Shard Move(Shard shard, Dictionary<ulong, ulong> newIdsByOld)
    {
        ImmutableArray<ulong> replicas = [.. shard.Replicas.Select(id => newIdsByOld[id])];
        var formerHosts = shard.Replicas.Select(
            id => new FormerHost(id, State.Workers[id].RaftAddress, WasMember: true, nowUnixMs));

        // A move adds one member, and removes one.
        var changeCount = 2 * (ulong)replicas.Length;
        return shard with
        {
            Replicas = replicas,
            LeaderId = replicas[0],
            LeaderViews = [.. replicas.Select(_ => replicas[0])],
            Epoch = shard.Epoch + changeCount,
            ConfigChangeId = shard.ConfigChangeId + changeCount,
            FormerHosts = shard.FormerHosts.AddRange(formerHosts),
        };
    }

    private void Apply(IEnumerable<Command> commands)
    {
        var entry = new CommandBatch(++nowUnixMs, [.. commands.Select(command => new Proposal(Guid.Empty, command))]);
        if (machine.Apply(entry, State.AppliedIndex + 1).FirstOrDefault(outcome => !outcome.IsAccepted) is { } refusal)
        {
            throw new InvalidOperationException(refusal.Message);
        }
    }
}
