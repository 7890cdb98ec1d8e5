using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Pools;

/// <summary>Refuses a change of pools that leaves a collection too few workers, or a worse spread.</summary>
internal static class PoolGuard
{
    // Among more workers, the few that a shard has used up hardly matter, and each shard would be slow to judge.
    private const int MaxWorkersOfSmallPool = 64;

    /// <summary>Whether a worker lacks <c>rejoin</c> for a shard it has left, or <c>split</c> for its log.</summary>
    public static bool LacksCapability(IPlacementState state, Shard shard, Worker worker) =>
        ReturnRule.IsBarred(state, shard, worker) || SplitLog.IsSkippedBy(worker, shard);

    /// <summary>Refuses a pool that has neither a member nor a collection.</summary>
    public static CodedMessage? FindUnknownPool(PlacementDraft draft, string? pool)
    {
        var exists = pool is null
            || draft.PoolMembers.Values.Any(member => member.Pool == pool)
            || draft.AllCollections.Any(collection => collection.Placement.Pool == pool);
        return exists ? null : MessageCode.UnknownPool.With(pool!);
    }

    /// <summary>Says what a collection would lose in the pool of its new rules; null if nothing.</summary>
    public static CodedMessage? FindHarmOfMoving(
        PlacementDraft draft, Collection collection, CollectionPlacement rules, int factor)
    {
        var staying = FindStaying(draft);
        var (before, after) = (staying.Filter(collection.Placement), staying.Filter(rules));
        var subject = MessageCode.PoolHarmToCollection.With(collection.Name);
        return FindHarm(draft, subject, rules, factor, before, after)
            ?? collection.Routes.ShardIds
                .Select(id => FindHarmToShard(draft, draft.FindShard(id)!, rules, factor, before, after))
                .FirstOrDefault(harm => harm is not null);
    }

    /// <summary>Says what is lost if the workers at these addresses leave their pools; null if nothing.</summary>
    public static CodedMessage? FindHarmOfLeaving(PlacementDraft draft, SortedSet<string> addresses)
    {
        var staying = FindStaying(draft);
        var ofCollections = draft.AllCollections
            .DistinctBy(collection => (collection.Placement, collection.ReplicationFactor))
            .Select(each => (MessageCode.PoolHarmToCollection.With(each.Name), each.Placement, each.ReplicationFactor));
        var ofNewOnes = (
            MessageCode.PoolHarmToNewCollections.With(), CollectionPlacement.Default, draft.Settings.ReplicationFactor);
        foreach (var (subject, rules, factor) in ofCollections.Append(ofNewOnes))
        {
            var before = staying.Filter(rules);
            var after = before.RemoveAll(worker => addresses.Contains(worker.RaftAddress));
            if (after.Length < before.Length && FindHarm(draft, subject, rules, factor, before, after) is { } harm)
            {
                return harm;
            }
        }

        var byRules = new SortedDictionary<CollectionPlacement, (ImmutableArray<Worker>, ImmutableArray<Worker>)>(
            RulesComparer.Instance);
        return draft.AllWorkers
            .Where(worker => addresses.Contains(worker.RaftAddress))
            .SelectMany(worker => worker.ShardIds)
            .Select(id => draft.FindShard(id)!)
            .Where(shard => !shard.Retiring)
            .Select(FindHarmToLeft)
            .FirstOrDefault(harm => harm is not null);

        CodedMessage? FindHarmToLeft(Shard shard)
        {
            var rules = draft.FindCollection(shard.Collection)!.Placement;
            if (!byRules.TryGetValue(rules, out var workers))
            {
                var all = staying.Filter(rules);
                byRules[rules] = workers = (all, all.RemoveAll(worker => addresses.Contains(worker.RaftAddress)));
            }

            var (before, after) = workers;
            return after.Length < before.Length
                ? FindHarmToShard(draft, shard, rules, shard.ReplicationFactor, before, after)
                : null;
        }
    }

    // Some workers of a pool may be unable to take one shard.
    private static CodedMessage? FindHarmToShard(
        PlacementDraft draft,
        Shard shard,
        CollectionPlacement rules,
        int factor,
        ImmutableArray<Worker> before,
        ImmutableArray<Worker> after)
    {
        if (after.Length > MaxWorkersOfSmallPool || !after.Any(IsBarred))
        {
            return null;
        }

        var subject = MessageCode.PoolHarmToShard.With(shard.Id, shard.Collection);
        return FindHarm(draft, subject, rules, factor, before.RemoveAll(IsBarred), after.RemoveAll(IsBarred));

        bool IsBarred(Worker worker) => !shard.IsHost(worker.Id) && LacksCapability(draft, shard, worker);
    }

    private static WorkersByPool FindStaying(PlacementDraft draft) =>
        new([.. draft.AllWorkers.Where(worker => worker.IsStayingHost)]);

    private static CodedMessage? FindHarm(
        PlacementDraft draft,
        CodedMessage subject,
        CollectionPlacement rules,
        int factor,
        ImmutableArray<Worker> before,
        ImmutableArray<Worker> after)
    {
        var pool = PoolName.Of(rules.Pool);
        if (after.Length < factor)
        {
            return MessageCode.PoolTooSmall.With(subject, factor, pool, after.Length);
        }

        var level = draft.FeatureLevel;
        (MessageCode Domain, Func<Worker, object> GetKey)[] domains =
        [
            (MessageCode.PoolDomainZone, worker => LocationComparer.GetZoneKey(worker.Location, level)),
            (MessageCode.PoolDomainRack, worker => (
                LocationComparer.GetZoneKey(worker.Location, level),
                LocationComparer.GetRackKey(worker.Location, level))),
            (MessageCode.PoolDomainHost, HostName.Of),
        ];
        foreach (var (domain, getKey) in domains)
        {
            var (earlier, later) = (CountTogether(before, getKey, factor), CountTogether(after, getKey, factor));
            if (later > earlier)
            {
                return MessageCode.PoolSpreadsWorse.With(subject, pool, later, domain.With(), earlier);
            }
        }

        return null;
    }

    // The most replicas that share one domain in the best placement.
    private static int CountTogether(ImmutableArray<Worker> workers, Func<Worker, object> getDomain, int factor)
    {
        int[] sizes = [.. workers.CountBy(getDomain).Select(domain => domain.Value)];
        return Enumerable.Range(1, factor)
            .FirstOrDefault(most => sizes.Sum(size => Math.Min(size, most)) >= factor, factor);
    }
}
