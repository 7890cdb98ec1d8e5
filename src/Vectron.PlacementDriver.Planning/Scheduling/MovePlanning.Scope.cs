using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

// Narrows a plan to a part of a large cluster, so that a question about that part does not read all shards.
internal sealed partial class MovePlanning
{
    /// <summary>A cluster with no more shards than this is always planned as a whole.</summary>
    public const int MaxShardsOfSmallCluster = 1_024;

    private ILookup<ulong, ulong>? sampleByWorker;

    /// <summary>The only shards whose violations are fixed; null for all shards.</summary>
    public ImmutableSortedSet<ulong>? Scope { get; init; }

    /// <summary>
    /// The only collections that are fixed and spread; null for all. The workers' totals and loads are still balanced.
    /// A collection that does not exist has no shards.
    /// </summary>
    public ImmutableSortedSet<string>? Focus
    {
        get;
        init
        {
            field = value;
            if (value is not null)
            {
                Scope = [.. CollectionsInFocus.SelectMany(collection => collection.Routes.ShardIds)];
            }
        }
    }

    /// <summary>
    /// Whether targets are also chosen by their share of the collection. A plan for a few shards of a large cluster
    /// skips that, because counting the collections would be most of its cost.
    /// </summary>
    public bool SpreadsCollections => Scope is null || Focus is not null;

    /// <summary>The shards to check, in ascending order of id.</summary>
    public IEnumerable<Shard> ShardsInScope =>
        Scope?.Select(id => Snapshot.Shards[id]).Where(HealthContext.ShouldCheck) ?? Health.Shards;

    /// <summary>The collections to spread.</summary>
    private IEnumerable<Collection> CollectionsInFocus =>
        Focus?.Select(Snapshot.FindCollection).OfType<Collection>() ?? Snapshot.Collections.Values;

    /// <summary>Chooses the <see cref="Focus"/> for a question about collections; null if the rest is small.</summary>
    public static ImmutableSortedSet<string>? ChooseFocus(PlacementSnapshot snapshot, IEnumerable<string> collections)
    {
        var focus = collections.ToImmutableSortedSet(StringComparer.Ordinal);
        var ownShardCount = focus.Sum(name => snapshot.FindCollection(name)?.Routes.ShardIds.Length ?? 0);
        return snapshot.Shards.Count - ownShardCount > MaxShardsOfSmallCluster ? focus : null;
    }

    /// <summary>The ids of the shards that a worker may give up to even out the totals, in ascending order.</summary>
    /// <remarks>
    /// Totals often stay uneven for good, as between zones of different sizes, and the search then tries every shard in
    /// vain. So with a <see cref="Focus"/>, a sample stands in for the shards of the other collections.
    /// </remarks>
    public IEnumerable<ulong> FindShardsToBalance(Worker worker)
    {
        if (Focus is null)
        {
            return worker.Shards;
        }

        sampleByWorker ??= Scope!.Union(Snapshot.Shards.Keys.Take(MaxShardsOfSmallCluster))
            .SelectMany(id => Snapshot.Shards[id].Replicas, (id, workerId) => (ShardId: id, WorkerId: workerId))
            .ToLookup(replica => replica.WorkerId, replica => replica.ShardId);
        return sampleByWorker[worker.Id];
    }
}
