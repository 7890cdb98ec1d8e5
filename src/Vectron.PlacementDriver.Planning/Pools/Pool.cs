using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Pools;

/// <summary>The workers and collections of one pool.</summary>
public sealed class Pool
{
    private readonly List<Worker> workers = [];
    private readonly List<Collection> collections = [];
    private readonly List<string> otherAddresses = [];

    private Pool(string? storedName) => Rules = CollectionPlacement.InPool(storedName);

    /// <summary>The name that people see.</summary>
    public string Name => PoolName.Of(Rules.Pool);

    /// <summary>The listed workers, in order of their ids. A retired one stays while it has replicas.</summary>
    public IReadOnlyList<Worker> Workers => workers;

    /// <summary>The collections, in order of their names.</summary>
    public IReadOnlyList<Collection> Collections => collections;

    /// <summary>The members' addresses at which no worker for replicas is listed.</summary>
    public IReadOnlyList<string> UnregisteredAddresses => otherAddresses;

    /// <summary>The rules that allow every worker of the pool.</summary>
    internal CollectionPlacement Rules { get; }

    internal bool IsDefault => Rules.Pool is null;

    /// <summary>The number of workers that send heartbeats.</summary>
    internal int HealthyCount { get; private set; }

    /// <summary>The shards that serve the collections.</summary>
    internal IEnumerable<ulong> ShardIds => collections.SelectMany(collection => collection.Routes.ShardIds);

    /// <summary>Lists the pools of a state: the default one, and then the others by name.</summary>
    public static ImmutableArray<Pool> List(PlacementSnapshot snapshot)
    {
        var defaultPool = new Pool(storedName: null);
        var others = new SortedDictionary<string, Pool>(StringComparer.Ordinal);
        var unregistered = snapshot.PoolMembers.ToBuilder();
        foreach (var worker in snapshot.Workers.Values.Where(worker => !worker.IsSearchOnly))
        {
            var pool = Get(worker.Pool);
            pool.workers.Add(worker);
            pool.HealthyCount += worker.Healthy ? 1 : 0;
            if (worker is { IsRetired: false, Pool: not null })
            {
                _ = unregistered.Remove(worker.RaftAddress);
            }
        }

        foreach (var member in unregistered.Values)
        {
            Get(member.Pool).otherAddresses.Add(member.RaftAddress);
        }

        foreach (var collection in snapshot.Collections.Values)
        {
            Get(collection.Placement.Pool).collections.Add(collection);
        }

        return [defaultPool, .. others.Values];

        Pool Get(string? name) =>
            name is null ? defaultPool : others.GetValueOrDefault(name) ?? (others[name] = new(name));
    }
}
