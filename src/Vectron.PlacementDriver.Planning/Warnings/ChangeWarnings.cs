using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Scheduling.Fixes;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Warnings;

/// <summary>
/// Warns if an operator's change will make shards less resilient. Dry runs and real runs give the same warnings.
/// </summary>
public static class ChangeWarnings
{
    private const int MaxSpellingWarnings = 5;

    /// <summary>
    /// Returns the warnings for an accepted command. If the command drains a worker or sets placement rules, this
    /// method plans the resulting moves and scans all shards.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="before">The state before the command.</param>
    /// <param name="after">The state after the command.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    /// <returns>The warnings; empty if the change is harmless or this kind of command has no warnings.</returns>
    public static ImmutableArray<string> Of(
        Command command,
        PlacementSnapshot before,
        PlacementSnapshot after,
        CancellationToken cancellationToken = default)
    {
        var warnings = command switch
        {
            DrainWorker drain => WarnAboutDrain(before, after, [drain.WorkerId], cancellationToken),
            DecommissionWorkers workers => WarnAboutDrain(before, after, workers.WorkerIds, cancellationToken),
            DeclareDiskLost loss => WarnAboutLostDisk(after, loss.WorkerId),
            UndrainWorker undrain => WarnAboutUndrain(after, undrain.WorkerId),
            SetCollectionPlacement placement => WarnAboutPlacement(before, after, placement.Name, cancellationToken),
            SetWorkerPool => WarnAboutMembers(before, after, cancellationToken),
            CreateCollection creation => WarnAboutCreation(after, creation.Name),
            SplitCollection split => WarnAboutSplit(after, split.Name),
            _ => [],
        };
        return [.. warnings];
    }

    private static List<string> WarnAboutMembers(
        PlacementSnapshot before, PlacementSnapshot after, CancellationToken token)
    {
        var workers = after.Workers.FindChangesSince(before.Workers).Select(change => change.After).OfType<Worker>();
        var shardIds = workers.SelectMany(worker => worker.Shards)
            .Where(id => HealthContext.ShouldCheck(after.Shards[id]))
            .ToImmutableSortedSet();
        return new ChangeForecast(before, after, shardIds, token)
            .GetWarnings(SchedulingKind.Rebalance, planning => FindShardProblemsAfterMoves(planning, shardIds), token);
    }

    private static IEnumerable<string> WarnAboutSplit(PlacementSnapshot after, string name)
    {
        ulong[] workerIds = [.. after.Workers.Values.Where(SearchCopies.LacksBackfill).Select(worker => worker.Id)];
        if (workerIds.Length > 0 && after.Collections[name].Split is not null)
        {
            yield return $"Search-only {Wording.FormatWorkers(workerIds)} will get none of the copied vectors, and "
                + $"will leave the routes of {QuotedText.Whole(name)} when the copying begins.";
        }
    }

    private static List<string> WarnAboutDrain(
        PlacementSnapshot before, PlacementSnapshot after, ImmutableArray<ulong> workerIds, CancellationToken token)
    {
        var listedIds = workerIds.Distinct().Where(after.Workers.ContainsKey).ToArray();
        var shardIds = listedIds.SelectMany(id => after.Workers[id].Shards).ToImmutableSortedSet();
        return new ChangeForecast(before, after, shardIds, token)
            .GetWarnings(SchedulingKind.Drain, planning => FindDrainProblemsAfterMoves(planning, listedIds), token);
    }

    private static IEnumerable<Finding> FindDrainProblemsAfterMoves(MovePlanning planning, ulong[] workerIds) =>
        new FindingBuilder(planning)
            .BuildForWorkers(new DrainChecker(), [.. workerIds.Select(id => planning.Snapshot.Workers[id])]);

    private static IEnumerable<string> WarnAboutLostDisk(PlacementSnapshot snapshot, ulong workerId)
    {
        if (snapshot.FindWorker(workerId) is not { } worker)
        {
            yield break;
        }

        // The obstacle says why the worker's replicas would get no complete replacements.
        if (new ReplicaAdvice(snapshot).FindObstacleToReplacing(worker) is { } obstacle)
        {
            yield return Wording.ToSentence(obstacle);
        }
    }

    private static IEnumerable<string> WarnAboutUndrain(PlacementSnapshot snapshot, ulong workerId)
    {
        var context = new HealthContext(snapshot);
        var formerShardIds = context.Shards
            .Where(shard => shard.IsRemovedMember(workerId) || IsStillLeaving(snapshot, shard, workerId))
            .Where(shard => !ReturnRule.GetsOwnNodeId(snapshot, shard, snapshot.FindWorker(workerId)))
            .Select(shard => shard.Id)
            .ToArray();
        if (formerShardIds.Length == 0)
        {
            yield break;
        }

        yield return InvariantText.Of($"Worker {workerId} cannot get {Wording.FormatShards(formerShardIds)} back: ")
            + $"{ReplicaAdvice.ReturnNeedsRejoin}. Otherwise, to make the worker eligible for all shards again, "
            + "give it a new id: drain it, and then follow the advice of 'vectron-pd doctor'.";

        var idsWithoutSpare = formerShardIds.Where(id => !context.HasSpareWorker(snapshot.Shards[id])).ToArray();
        if (idsWithoutSpare.Length > 0)
        {
            var shardsHave = Wording.FormatShards(idsWithoutSpare, "has", "have");
            yield return Wording.ToSentence($"{shardsHave} {context.Advice.DescribeNoSpare(idsWithoutSpare)}");
        }
    }

    // Whether a move takes the shard off the worker, and will not be cancelled as obsolete.
    private static bool IsStillLeaving(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        shard.Move?.SourceId == workerId && ObsoleteMoves.ExplainWhyObsolete(snapshot, shard) is null;

    private static List<string> WarnAboutPlacement(
        PlacementSnapshot before, PlacementSnapshot after, string collectionName, CancellationToken cancellationToken)
    {
        if (after.FindCollection(collectionName) is not { } collection)
        {
            return [];
        }

        var ruleWarnings = WarnAboutRules(after, collection);

        // Repairs carry out a new factor, and balancing carries out new rules.
        var oldFactor = before.FindCollection(collection.Name)?.ReplicationFactor;
        var hasFactorChanged = oldFactor != collection.ReplicationFactor;
        var kindOfMoves = hasFactorChanged ? SchedulingKind.Repair : SchedulingKind.Rebalance;

        // The forecast also warns if that kind of moves is paused.
        var forecast = new ChangeForecast(before, after, collection.Routes.ShardIds, cancellationToken);
        var moveWarnings = forecast.GetWarnings(
            kindOfMoves,
            planning => FindShardProblemsAfterMoves(planning, collection.Routes.ShardIds),
            cancellationToken);
        return [.. ruleWarnings, .. WarnAboutEmptyReplicas(after, collection), .. moveWarnings];
    }

    // A move that replaces a replica waits if the new one might be empty. A move that adds a missing replica does not.
    private static IEnumerable<string> WarnAboutEmptyReplicas(PlacementSnapshot snapshot, Collection collection)
    {
        var context = new HealthContext(snapshot);
        var targets = context.GetMatchingWorkers(collection.Placement).EligibleWorkers;
        var shards = context.Advice.FindGettingEmptyReplicas(collection.Routes.ShardIds, targets);
        var shardIds = shards.Select(shard => shard.Id).Order().ToArray();
        if (shardIds.Length == 0)
        {
            yield break;
        }

        yield return Wording.ToSentence(
            $"{Wording.FormatShards(shardIds)} will get new replicas, but not all workers announce full_snapshots. "
            + "If the collection holds vectors, those replicas might be empty, "
            + "and add no redundancy; see docs/appendices/vectron-workers.md");
    }

    private static List<Finding> FindShardProblemsAfterMoves(MovePlanning planning, IEnumerable<ulong> shardIds)
    {
        var snapshot = planning.Snapshot;
        var tallies = shardIds.Order()
            .Select(id => ShardTally.Of(snapshot, snapshot.Shards[id]))
            .ToArray();
        var checkersWithMoves = CheckerList.All.OfType<ShardChecker>().Where(checker => checker.FixedBy is not null);
        var builder = new FindingBuilder(planning);
        var findings = new List<Finding>();
        foreach (var checker in checkersWithMoves)
        {
            var violating = new ViolatingShards(checker);
            foreach (var tally in tallies)
            {
                ViolatingShards.Check(planning.Health, tally, [violating]);
            }

            findings.AddRange(builder.BuildForShards(violating));
        }

        return findings;
    }

    private static List<string> WarnAboutCreation(PlacementSnapshot snapshot, string collectionName)
    {
        if (snapshot.FindCollection(collectionName) is not { } collection)
        {
            return [];
        }

        var context = new HealthContext(snapshot);
        var hasMultipleZones = context.KnownWorkers.ZoneCount > 1;

        // A spare worker helps only if a repair could put a complete replica on it.
        var wouldSpareHelp = context.Advice.WouldNewReplicasBeComplete(collection.Routes.ShardIds);
        var weakShards = new WeakShards { AreNew = true };
        foreach (var shard in context.GetShards(collection))
        {
            if (shard.Replicas.Length < shard.ReplicationFactor)
            {
                weakShards.WithFewReplicas.Add(shard);
            }

            var couldSpanZones = hasMultipleZones && shard.Replicas.Length > 1;
            if (couldSpanZones && !Topology.SurvivesAnyZoneFailure(snapshot, shard))
            {
                weakShards.VulnerableToZoneLoss.Add(shard);
            }

            var needsSpare = wouldSpareHelp && shard.ReplicationFactor > 1;
            if (needsSpare && !context.HasSpareWorker(shard))
            {
                weakShards.WithoutSpare.Add(shard);
            }
        }

        return
        [
            .. WarnAboutRules(snapshot, collection),
            .. LocationSpellingChecker.CheckWorkers(context).Take(MaxSpellingWarnings).Select(ToSentences),
            .. weakShards.Describe(context.Advice),
            .. WarnAboutCrowdedWorkers(context, collection),
        ];
    }

    private static IEnumerable<string> WarnAboutCrowdedWorkers(HealthContext context, Collection collection)
    {
        var hostIds = context.GetShards(collection).SelectMany(shard => shard.Replicas).Distinct();
        var hosts = hostIds.Select(context.Snapshot.FindWorker).OfType<Worker>();
        if (CrowdedWorkerChecker.Check(context, hosts) is { } crowded)
        {
            yield return ToSentences(crowded);
        }
    }

    private static string ToSentences(Violation violation) =>
        $"{Wording.ToSentence(violation.Problem)} {Wording.ToSentence(violation.Advice.Text)}";

    private static IEnumerable<string> WarnAboutRules(PlacementSnapshot snapshot, Collection collection)
    {
        var context = new HealthContext(snapshot);
        var rules = collection.Placement;
        var problems = new List<string>();
        if (rules.NarrowsPool)
        {
            problems.AddRange(DescribeUnknownNames(context, rules));
            problems.AddRange(LocationSpellingChecker.CheckRules(context, [collection]).Select(rule => rule.Problem));
        }

        if (RestrictiveRuleChecker.Describe(context, rules, collection.ReplicationFactor) is { } shortage)
        {
            problems.Add(shortage);
        }

        return problems.Select(Wording.ToSentence);
    }

    /// <summary>
    /// Returns a warning if too few workers satisfy the rules to meet the replication factor; otherwise null. The
    /// warning starts with the shortage, and then lists the unknown names in the rules, which may have caused it.
    /// </summary>
    public static string? DescribeWorkerShortage(
        PlacementSnapshot snapshot, CollectionPlacement rules, int replicationFactor)
    {
        var context = new HealthContext(snapshot);
        if (RestrictiveRuleChecker.Describe(context, rules, replicationFactor) is not { } shortage)
        {
            return null;
        }

        return string.Join("; ", DescribeUnknownNames(context, rules).Prepend(shortage));
    }

    private static IEnumerable<string> DescribeUnknownNames(HealthContext context, CollectionPlacement rules) =>
        UnknownNameChecker.DescribeUnknownNames(rules, UnknownNameChecker.FindKnownNames(context));
}
