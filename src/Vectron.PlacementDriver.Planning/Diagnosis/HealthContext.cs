using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>The input of the checkers: one state, plus derived data that the checkers share. Not thread-safe.</summary>
internal sealed class HealthContext(PlacementSnapshot snapshot, PlacementContext placement)
{
    // These fields cache what is derived from the snapshot. Each value is computed when it is first needed.
    private readonly SortedDictionary<string, CollectionSpread> spreadsByCollection = new(StringComparer.Ordinal);
    private ILookup<ulong, Shard>? recentRemovalsByWorker;
    private SortedDictionary<ulong, ulong>? unprovenShardByMember;
    private ImmutableArray<LimitUse>? limits;
    private (Worker? Worker, long Bytes)? longestList;
    private ILookup<string?, Pool>? poolsByName;
    private bool? hasPlacementRules;
    private ImmutableArray<Pool>? pools;

    public HealthContext(PlacementSnapshot snapshot)
        : this(snapshot, new PlacementContext(snapshot, enforcesMoveLimits: false))
    {
    }

    public PlacementSnapshot Snapshot => snapshot;

    /// <summary>Adapts advice for operators to the capabilities of the cluster's workers.</summary>
    public ReplicaAdvice Advice => field ??= new ReplicaAdvice(snapshot);

    /// <summary>Says what becomes of damaged copies.</summary>
    public RepairOutlook Repairs => field ??= new RepairOutlook(snapshot, placement);

    /// <summary>The groups of workers whose silence probably has a common cause.</summary>
    public SilentGroups SilentGroups => field ??= new SilentGroups(snapshot);

    /// <summary>How much of each limit is in use.</summary>
    public ImmutableArray<LimitUse> Limits => limits ??= LimitChecker.Measure(this);

    /// <inheritdoc cref="AssignmentListSize.FindLongest"/>
    public (Worker? Worker, long Bytes) LongestList => longestList ??= AssignmentListSize.FindLongest(snapshot);

    /// <summary>The shards to check, in ascending order of id.</summary>
    public IEnumerable<Shard> Shards => snapshot.Shards.Values.Where(ShouldCheck);

    /// <summary>The workers of all pools that could hold replicas.</summary>
    public Topology KnownWorkers => field ??= HasPools
        ? new Topology(placement.PossibleHosts, snapshot.FeatureLevel)
        : GetMatchingWorkers(CollectionPlacement.Default).Known;

    /// <summary>The workers of all pools that may get replicas now.</summary>
    public Topology EligibleWorkers => field ??= HasPools
        ? new Topology(placement.Eligible, snapshot.FeatureLevel)
        : GetMatchingWorkers(CollectionPlacement.Default).Eligible;

    /// <inheritdoc cref="Pool.List"/>
    public ImmutableArray<Pool> Pools => pools ??= Pool.List(snapshot);

    /// <summary>Whether any collection has rules about zones or capabilities.</summary>
    public bool HasPlacementRules =>
        hasPlacementRules ??= snapshot.Collections.Values.Any(collection => collection.Placement.NarrowsPool);

    private bool HasPools => placement.PossibleHostsByPool.HasPools;

    /// <summary>Whether these rules may forbid any worker.</summary>
    public bool MayForbidWorkers(CollectionPlacement rules) => HasPools || rules.Pool is not null || rules.NarrowsPool;

    /// <summary>Finds an existing pool by its stored name.</summary>
    public Pool GetPool(string? name) => (poolsByName ??= Pools.ToLookup(pool => pool.Rules.Pool))[name].First();

    /// <summary>Names a pool for a finding, or the cluster if it has no other pool.</summary>
    public string Describe(Pool pool) => Pools.Length == 1 ? "the cluster" : $"pool '{pool.Name}'";

    /// <summary>Whether to check a shard's health. Retiring and forming shards are skipped.</summary>
    public static bool ShouldCheck(Shard shard) => shard is { Retiring: false, IsForming: false };

    /// <summary>The workers that satisfy the rules of a shard's collection.</summary>
    public MatchingWorkers GetMatchingWorkers(Shard shard) => placement.GetMatchingWorkers(shard);

    /// <summary>The workers that satisfy the given rules.</summary>
    public MatchingWorkers GetMatchingWorkers(CollectionPlacement rules) => placement.GetMatchingWorkers(rules);

    /// <inheritdoc cref="MatchingWorkers.HasSpareWorker"/>
    public bool HasSpareWorker(Shard shard) => GetMatchingWorkers(shard).HasSpareWorker(shard);

    /// <summary>Whether the shard has a spare worker, or gets one back when the source of its move has left.</summary>
    public bool WillHaveSpareWorker(Shard shard) => HasSpareWorker(shard)
        || (shard.Move is { Kind: not MoveKind.Rule } move
            && snapshot.FindWorker(move.SourceId) is { IsServing: true, IsDraining: false } source
            && ReturnRule.GetsOwnNodeId(snapshot, shard, source));

    /// <summary>The shards that serve a collection.</summary>
    public IEnumerable<Shard> GetShards(Collection collection) =>
        collection.Routes.ShardIds.Select(id => snapshot.Shards[id]);

    /// <summary>
    /// How a collection is spread over its workers. Every call for a collection returns the same object, and
    /// <see cref="Scheduling.MovePlanning"/> adds the moves that it plans to that object.
    /// </summary>
    public CollectionSpread GetSpread(string collectionName)
    {
        if (!spreadsByCollection.TryGetValue(collectionName, out var spread))
        {
            var collection = snapshot.Collections[collectionName];
            FairShares GetShares() => GetMatchingWorkers(collection.Placement).GetShares(collection.ReplicationFactor);
            spread = new CollectionSpread(GetShares, GetShards(collection), collection.Routes.ShardIds.Length);
            spreadsByCollection.Add(collectionName, spread);
        }

        return spread;
    }

    /// <summary>
    /// Returns a context for the same state with empty caches, so that its spreads include no planned moves.
    /// </summary>
    public HealthContext WithoutPlannedMoves() => new(snapshot, placement);

    /// <summary>
    /// Finds a shard that has no proven replica, and that has or had the worker as a member; 0 for none. The worker's
    /// disk may hold that shard's last copy, even if the replica was removed or the disk was declared lost.
    /// </summary>
    public ulong FindShardThatMayNeedDisk(ulong workerId)
    {
        unprovenShardByMember ??= IndexUnprovenShardsByMember();
        return unprovenShardByMember.GetValueOrDefault(workerId);
    }

    /// <summary>
    /// The shards that were recently removed from a worker. The worker's heartbeats might not show the freed
    /// disk space yet.
    /// </summary>
    public IEnumerable<Shard> GetRecentlyRemovedShards(ulong workerId) =>
        (recentRemovalsByWorker ??= IndexRecentRemovalsByWorker())[workerId];

    private SortedDictionary<ulong, ulong> IndexUnprovenShardsByMember()
    {
        var firstShardByMember = new SortedDictionary<ulong, ulong>();
        foreach (var shard in Shards.Where(LacksProvenReplica))
        {
            var formerMemberIds = shard.FormerHosts.Where(host => host.WasMember).Select(host => host.WorkerId);
            foreach (var workerId in shard.Replicas.Concat(formerMemberIds))
            {
                firstShardByMember.TryAdd(workerId, shard.Id);
            }
        }

        return firstShardByMember;
    }

    private bool LacksProvenReplica(Shard shard) =>
        shard.Bootstrapped && !snapshot.GetReplicas(shard).Any(replica => replica.IsProven);

    private ILookup<ulong, Shard> IndexRecentRemovalsByWorker() => snapshot.Shards.Values
        .Where(shard => !shard.FormerHosts.IsEmpty)
        .SelectMany(shard => shard.FormerHosts, (shard, host) => (Shard: shard, Host: host))
        .Where(each => each.Host.WasMember)
        .Where(each => snapshot.ClockUnixMs - each.Host.UnixMs < snapshot.Settings.UnhealthyAfterMs)
        .ToLookup(each => each.Host.WorkerId, each => each.Shard);
}
