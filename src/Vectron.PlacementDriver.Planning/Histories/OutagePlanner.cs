using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Planning.Histories;

/// <summary>Compares the verdict of the check <c>shards-no-majority</c> with the outages that are on record.</summary>
public static class OutagePlanner
{
    /// <summary>Returns the commands that bring the record up to date.</summary>
    public static ImmutableArray<RecordOutage> Plan(PlacementSnapshot state)
    {
        var failures = FindFailures(state);
        var lastEnds = new Lazy<LastOutageEnds>(() => new(state));
        var changes = new List<(OutageChange Change, AffectedCollection Collection)>();
        foreach (var name in failures.Keys.Union(state.OpenOutages.Keys, StringComparer.Ordinal))
        {
            var failure = failures.GetValueOrDefault(name);
            if (FindChange(state, state.OpenOutages.GetValueOrDefault(name), failure) is { } change)
            {
                var workerIds = failure?.WorkerIds.Take(CollectionOutage.MaxWorkers) ?? [];
                var collection = new AffectedCollection(name, [.. workerIds]);
                if (failure is not null && state.FeatureLevel >= Level14.DetailedHistory)
                {
                    collection = collection with
                    {
                        SinceUnixMs = Math.Max(failure.SinceUnixMs, lastEnds.Value.Of(name)),
                        ShardIds = [.. failure.ShardIds.Take(CollectionOutage.MaxShards)],
                    };
                }

                changes.Add((change, collection));
            }
        }

        var byKind = changes.GroupBy(each => each.Change, each => each.Collection).OrderBy(alike => alike.Key);
        return [.. byKind.SelectMany(alike => CreateCommands(alike.Key, alike))];
    }

    private static SortedDictionary<string, Failure> FindFailures(PlacementSnapshot state)
    {
        var failures = new SortedDictionary<string, Failure>(StringComparer.Ordinal);
        var endangeredIds = state.Troubles.WorkerIds.SelectMany(id => state.Workers[id].ShardIds).Distinct();
        foreach (var shard in endangeredIds.Select(id => state.Shards[id]).Where(HealthContext.ShouldCheck))
        {
            var tally = ShardTally.Of(state, shard);
            if (!MajorityChecker.FailsWrites(state, tally))
            {
                continue;
            }

            if (!failures.TryGetValue(shard.Collection, out var failure))
            {
                failures[shard.Collection] = failure = new Failure();
            }

            failure.ReadsFail |= MajorityChecker.FailsReads(tally);
            var missing = state.GetReplicas(shard).Where(replica => !replica.IsLive);
            failure.WorkerIds.UnionWith(missing.Select(replica => replica.WorkerId));
            failure.ShardIds.Add(shard.Id);
            failure.SinceUnixMs = Math.Min(failure.SinceUnixMs, FindLossOfMajority(state, shard));
        }

        return failures;
    }

    // The last heartbeat of the silent worker whose loss cost the majority, or else now.
    private static long FindLossOfMajority(PlacementSnapshot state, Shard shard)
    {
        var silent = shard.Replicas.Select(id => state.Workers[id]).Where(worker => !worker.Healthy);
        var lossTimes = silent.Select(worker => worker.LastHeartbeatUnixMs).Order();
        return lossTimes.FirstOrDefault(
            unixMs => !state.IsMajority(
                shard, replica => replica.Worker is { Healthy: true } || replica.Worker?.LastHeartbeatUnixMs > unixMs),
            state.ClockUnixMs);
    }

    private static OutageChange? FindChange(PlacementSnapshot state, CollectionOutage? recorded, Failure? failure)
    {
        if (recorded is null)
        {
            return failure!.ReadsFail ? OutageChange.RouteLost : OutageChange.MajorityLost;
        }

        // The name may already belong to a new collection.
        if (!state.Collections.TryGetValue(recorded.Name, out var collection)
            || collection.CreatedUnixMs > recorded.SinceUnixMs)
        {
            return OutageChange.Deleted;
        }

        if (failure is null)
        {
            return OutageChange.Ended;
        }

        if (failure.ReadsFail != recorded.ReadsFail)
        {
            return failure.ReadsFail ? OutageChange.RouteLost : OutageChange.RouteRegained;
        }

        var hasRoom = recorded.WorkerIds.Length < CollectionOutage.MaxWorkers;
        return hasRoom && !failure.WorkerIds.IsSubsetOf(recorded.WorkerIds) ? OutageChange.Spread : null;
    }

    private static IEnumerable<RecordOutage> CreateCommands(OutageChange change, IEnumerable<AffectedCollection> all)
    {
        var batch = ImmutableArray.CreateBuilder<AffectedCollection>();
        var bytes = 0;
        foreach (var collection in all)
        {
            if (bytes + collection.CountBytes() > RecordOutage.MaxBytes)
            {
                yield return new RecordOutage(change, batch.DrainToImmutable());
                bytes = 0;
            }

            batch.Add(collection);
            bytes += collection.CountBytes();
        }

        yield return new RecordOutage(change, batch.DrainToImmutable());
    }

    private sealed class Failure
    {
        public bool ReadsFail { get; set; }

        public long SinceUnixMs { get; set; } = long.MaxValue;

        public SortedSet<ulong> WorkerIds { get; } = [];

        public SortedSet<ulong> ShardIds { get; } = [];
    }
}
