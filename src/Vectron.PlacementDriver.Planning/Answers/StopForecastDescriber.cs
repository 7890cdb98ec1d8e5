using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Describes a <see cref="StopForecast"/> for an operator.</summary>
internal static class StopForecastDescriber
{
    private const int SmallestFactorWithSpare = 3;
    private const int MaxNamedCollections = 3;

    /// <summary>Returns the sentences of the forecast, ending with advice.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="forecast">What would happen if some workers stopped.</param>
    /// <param name="eligibleOthers">The workers that keep running and may get new replicas.</param>
    public static ImmutableArray<string> Describe(
        PlacementSnapshot snapshot, StopForecast forecast, ImmutableArray<Worker> eligibleOthers) =>
    [
        DescribeExtent(snapshot, forecast),
        .. DescribeQuorum(forecast),
        .. DescribeDangers(snapshot, forecast),
        .. DescribeLesserEffects(forecast),
        .. StopRepairDescriber.Describe(snapshot, forecast, eligibleOthers),
        GetAdvice(snapshot, forecast),
    ];

    private static string DescribeExtent(PlacementSnapshot snapshot, StopForecast forecast)
    {
        var workers = Wording.FormatWorkers(forecast.WorkerIds);
        var totalCount = snapshot.Shards.Values.Count(shard => !shard.Retiring);
        return InvariantText.Of(
            $"If {workers} stopped now, {forecast.ShardCount} of {totalCount} shards would lose at least one replica.");
    }

    private static IEnumerable<string> DescribeQuorum(StopForecast forecast)
    {
        if (forecast.ShardsLosingQuorum.IsEmpty)
        {
            yield return "No shard would lose its quorum.";
        }
        else
        {
            var wouldLose = Wording.FormatShards(forecast.ShardsLosingQuorum, "would lose its", "would lose their");
            yield return Wording.ToSentence($"{wouldLose} majority and stop serving until one of the workers is back");
        }

        if (!forecast.StartingShards.IsEmpty)
        {
            var shardsAre = Wording.FormatShards(forecast.StartingShards, "is", "are");
            yield return Wording.ToSentence($"{shardsAre} new and still starting, so not all replicas have reported");
        }
    }

    private static IEnumerable<string> DescribeDangers(PlacementSnapshot snapshot, StopForecast forecast)
    {
        var (uncountedIds, behindIds) = FindUncountedWorkers(snapshot, forecast);
        if (uncountedIds.Length > 0)
        {
            yield return $"The replicas on {Wording.FormatWorkers(uncountedIds)} do not count: "
                + "their worker may have crashed, or they name no leader, as while they open after a restart.";
        }

        if (behindIds.Length > 0)
        {
            yield return $"The replicas on {Wording.FormatWorkers(behindIds)} do not count: "
                + "they are far behind their groups, and must catch up first.";
        }

        if (!forecast.ShardsLosingLastCopy.IsEmpty)
        {
            var shards = Wording.FormatShards(forecast.ShardsLosingLastCopy);
            yield return Wording.ToSentence($"{shards} would have no complete copy left on a live worker");
        }

        if (!forecast.ConflictingWorkerIds.IsEmpty)
        {
            var workers = Wording.FormatWorkers(forecast.ConflictingWorkerIds);
            var verb = forecast.ConflictingWorkerIds.Length == 1 ? "is" : "are";
            yield return $"Shards would have no majority while {workers}, now in maintenance, {verb} stopped too.";
        }
    }

    // Finds the other workers whose replicas are live, but do not count towards a majority. The worker list shows them
    // as up, so an operator would not understand the forecast unless it names them.
    private static (ImmutableArray<ulong> TakingNoPart, ImmutableArray<ulong> Behind) FindUncountedWorkers(
        PlacementSnapshot snapshot, StopForecast forecast)
    {
        var (takingNoPart, behind) = (new IdSet(), new IdSet());
        foreach (var shardId in forecast.ShardsLosingQuorum.Concat(forecast.ShardsLosingLastCopy))
        {
            foreach (var replica in snapshot.GetReplicas(snapshot.Shards[shardId]))
            {
                if (!replica.IsLive || QuorumTally.CanRelyOn(replica))
                {
                    continue;
                }

                if (!replica.TakesPart)
                {
                    takingNoPart.Add(replica.WorkerId);
                }
                else if (replica.IsBehind)
                {
                    behind.Add(replica.WorkerId);
                }
            }
        }

        return (WithoutStopping(takingNoPart), WithoutStopping(behind));

        ImmutableArray<ulong> WithoutStopping(IdSet ids) => [.. ids.ToAscending().Except(forecast.WorkerIds)];
    }

    private static IEnumerable<string> DescribeLesserEffects(StopForecast forecast)
    {
        if (!forecast.ShardsKeepingOneCopy.IsEmpty)
        {
            var shards = Wording.FormatShards(forecast.ShardsKeepingOneCopy);
            yield return Wording.ToSentence($"{shards} would keep only one complete copy on a live worker");
        }

        var alreadyWithoutQuorum = forecast.ShardsWithoutQuorum;
        if (!alreadyWithoutQuorum.IsEmpty)
        {
            var shardsHave = Wording.FormatShards(alreadyWithoutQuorum, "has", "have");
            yield return Wording.ToSentence($"{shardsHave} no live majority even now");
        }

        if (!forecast.ShardsLosingRedundancy.IsEmpty)
        {
            var shards = Wording.FormatShards(forecast.ShardsLosingRedundancy);
            yield return Wording.ToSentence($"{shards} would keep serving with reduced redundancy");
        }

        if (forecast.RoutedShardCount > 0)
        {
            var workers = forecast.WorkerIds.Length == 1 ? "this worker" : "these workers";
            yield return $"Gateways send requests to {workers} for {Plural.Of(forecast.RoutedShardCount, "shard")}. "
                + "To stop a worker without failed calls, first run 'vectron-pd worker maintenance ID TIME --wait'.";
        }
    }

    private static string GetAdvice(PlacementSnapshot snapshot, StopForecast forecast)
    {
        var isOneWorker = forecast.WorkerIds.Length == 1;
        if (!forecast.ShardsLosingQuorum.IsEmpty)
        {
            var advice = GetAdviceAgainstLostQuorum(snapshot, forecast);
            var removalAdvice = isOneWorker
                ? "To remove it for good, drain it first."
                : "To remove them for good, drain them first.";
            return forecast.CanDrain ? $"{advice}. {removalAdvice}" : $"{advice}.";
        }

        if (!forecast.ShardsLosingLastCopy.IsEmpty)
        {
            var workers = isOneWorker ? "this worker" : "them together";
            var disks = isOneWorker ? "its disk" : "their disks";
            return $"Do not stop {workers}, and do not empty {disks}. "
                + $"{EnglishMessages.EmptyReplicaAdvice}.";
        }

        return GetAdviceForSafeStop(snapshot, forecast);
    }

    private static string GetAdviceAgainstLostQuorum(PlacementSnapshot snapshot, StopForecast forecast)
    {
        var isOneWorker = forecast.WorkerIds.Length == 1;
        var shards = forecast.ShardsLosingQuorum.Select(id => snapshot.Shards[id]).ToArray();

        // A group of one or two needs all its members, so neither waiting nor taking turns helps it.
        var smallShards = shards.Where(shard => shard.ReplicationFactor < SmallestFactorWithSpare).ToArray();
        if (smallShards.Length == 0)
        {
            return isOneWorker
                ? "Do not stop this worker: wait until the missing replicas are back"
                : "Do not stop them together: stop one after the other";
        }

        var workers = isOneWorker ? "this worker" : "these workers";
        var advice = $"Do not stop {workers}, unless you accept an outage: {DescribeLowFactors(smallShards)}";
        if (smallShards.Length == shards.Length)
        {
            return advice;
        }

        var remedy = isOneWorker ? "wait until the missing replicas are back" : "stop one worker after the other";
        return $"{advice}. For the other shards, {remedy}";
    }

    private static string DescribeLowFactors(Shard[] shards)
    {
        var collections = shards
            .DistinctBy(shard => shard.Collection)
            .OrderBy(shard => shard.Collection, StringComparer.Ordinal)
            .Select(shard => $"collection {QuotedText.Whole(shard.Collection)} "
                + InvariantText.Of($"has the replication factor {shard.ReplicationFactor}"))
            .ToArray();
        var named = string.Join(", ", collections.Take(MaxNamedCollections));
        var otherCount = collections.Length - MaxNamedCollections;
        var others = otherCount > 0 ? $", like {Plural.Of(otherCount, "more collection")}" : "";
        return $"{named}{others}, so no replica can be spared";
    }

    private static string GetAdviceForSafeStop(PlacementSnapshot snapshot, StopForecast forecast)
    {
        var restartAdvice = "";
        if (StopRepairDescriber.WouldReplaceAnyReplica(forecast))
        {
            var seconds = snapshot.Settings.EffectiveDownAfterMs / 1000;
            restartAdvice = " Before a restart, put them in maintenance; "
                + InvariantText.Of($"otherwise their replicas are replaced after {seconds} s of silence.");
        }

        var removalAdvice = forecast switch
        {
            { ShardCount: 0 } => "",
            { CanDrain: true } => " To remove them for good, drain them first.",
            _ => " Keep their disks: they cannot be drained, because new replicas might be empty.",
        };

        // An earlier sentence has named the conflicting workers, which are in maintenance.
        var condition = forecast.ConflictingWorkerIds.IsEmpty ? "" : " once that maintenance has ended";
        return $"The selected workers may stop{condition}.{restartAdvice}{removalAdvice}";
    }
}
