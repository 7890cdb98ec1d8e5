using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health.Checkers;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Warns if an operator's change will make shards less resilient. Dry runs and real runs give the same warnings.
/// </summary>
public static class ChangeWarnings
{
    // A small cluster is predicted as a whole. In a larger one, only a limited number of the affected shards are.
    private const int MaxShardsOfSmallCluster = 1_024;
    private const int MaxPredictedShards = 256;

    /// <summary>
    /// Returns the warnings for an accepted command. If the command drains a worker or sets placement rules, this
    /// method plans the resulting moves and scans all shards.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="before">The state before the command.</param>
    /// <param name="after">The state after the command.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    /// <returns>The warnings; empty if the change is harmless or this kind of command has no warnings.</returns>
    public static ImmutableArray<string> Of(Command command, PlacementSnapshot before, PlacementSnapshot after, CancellationToken cancellationToken = default) =>
    [
        .. command switch
        {
            DrainWorker drain => WarnAboutMoves(
                before,
                after,
                SchedulingKind.Drain,
                after.Workers[drain.WorkerId].Shards,
                planning => new FindingBuilder(planning).Build(new DrainChecker(), [planning.Snapshot.Workers[drain.WorkerId]]),
                cancellationToken),
            DeclareDiskLost loss when after.FindWorker(loss.WorkerId) is { } worker => WarnAboutLostDisk(after, worker),
            UndrainWorker undrain => WarnAboutUndrain(after, undrain.WorkerId),
            SetCollectionPlacement placement when after.FindCollection(placement.Name) is { } collection =>
                WarnAboutPlacement(before, after, collection, cancellationToken),
            CreateCollection creation when after.FindCollection(creation.Name) is { } collection => WarnAboutCreation(after, collection),
            _ => [],
        },
    ];

    /// <summary>
    /// Returns a warning if too few workers satisfy the rules to meet the replication factor; otherwise null.
    /// </summary>
    public static string? DescribeWorkerShortage(PlacementSnapshot snapshot, CollectionPlacement rules, int replicationFactor)
    {
        var context = new HealthContext(snapshot);
        return RestrictiveRuleChecker.Describe(context, rules, replicationFactor) is { } problem
            ? string.Join("; ", UnknownNameChecker.DescribeUnknownNames(rules, UnknownNameChecker.FindKnownNames(context)).Prepend(problem))
            : null;
    }

    // FindLimit says why replicas would get no complete replacements. It returns null if they would get them.
    private static string[] WarnAboutLostDisk(PlacementSnapshot snapshot, Worker worker) =>
        new ReplicaAdvice(snapshot).FindLimit(worker) is { } limit ? [Wording.ToSentence(limit)] : [];

    private static IEnumerable<string> WarnAboutPlacement(
        PlacementSnapshot before, PlacementSnapshot after, Collection collection, CancellationToken cancellationToken)
    {
        var keepsFactor = before.FindCollection(collection.Name)?.ReplicationFactor == collection.ReplicationFactor;
        return WarnAboutRules(after, collection).Concat(WarnAboutMoves(
            before,
            after,
            keepsFactor ? SchedulingKind.Rebalance : SchedulingKind.Repair,
            collection.Routes.ShardIds,
            planning => FindRemainingViolations(planning, collection),
            cancellationToken));
    }

    private static IEnumerable<string> WarnAboutRules(PlacementSnapshot snapshot, Collection collection)
    {
        var context = new HealthContext(snapshot);
        var unknownNameWarnings = collection.Placement.IsUnrestricted
            ? []
            : UnknownNameChecker.DescribeUnknownNames(collection.Placement, UnknownNameChecker.FindKnownNames(context));
        var shortage = RestrictiveRuleChecker.Describe(context, collection.Placement, collection.ReplicationFactor);
        return unknownNameWarnings.Append(shortage).OfType<string>().Select(Wording.ToSentence);
    }

    private static IEnumerable<string> WarnAboutCreation(PlacementSnapshot snapshot, Collection collection)
    {
        var context = new HealthContext(snapshot);
        var hasMultipleZones = context.GetMatchingWorkers(CollectionPlacement.Anywhere).Known.ZoneCount > 1;
        Shard[] shards = [.. collection.Routes.ShardIds.Select(id => snapshot.Shards[id])];
        var wouldSpareHelp = context.Advice.FindLimit(collection.Routes.ShardIds) is null;
        return WarnAboutRules(snapshot, collection).Concat(Describe(
            context.Advice,
            shards.Where(shard => shard.Replicas.Length < shard.ReplicationFactor),
            shards.Where(shard => hasMultipleZones && shard.Replicas.Length > 1 && !Topology.SurvivesAnyZoneFailure(snapshot, shard)),
            moreColocated: [],
            shards.Where(shard => wouldSpareHelp && shard.ReplicationFactor > 1 && !context.HasSpareWorker(shard))));
    }

    private static IEnumerable<string> WarnAboutUndrain(PlacementSnapshot snapshot, ulong workerId)
    {
        var context = new HealthContext(snapshot);
        Shard[] formerShards = [.. context.Shards.Where(shard => shard.WasMember(workerId) || IsStillLeaving(shard))];
        if (formerShards.Length == 0)
        {
            yield break;
        }

        yield return InvariantText.Of($"Worker {workerId} cannot get {Wording.FormatShards([.. formerShards.Select(shard => shard.Id)])} back: former members cannot rejoin a shard. ")
            + "To make the worker eligible for all shards again, give it a new id: drain it, and then follow the advice of 'vectron-pd doctor'.";
        ulong[] withoutSpare =
            [.. formerShards.Where(shard => !context.HasSpareWorker(shard)).Select(shard => shard.Id)];
        if (withoutSpare.Length > 0)
        {
            yield return Wording.ToSentence(
                $"{Wording.FormatShards(withoutSpare, "has", "have")} {context.Advice.DescribeNoSpare(withoutSpare)}");
        }

        bool IsStillLeaving(Shard shard) =>
            shard.Move?.SourceId == workerId && ObsoleteMoves.FindReason(snapshot, shard) is null;
    }

    // Compares two forecasts of where the replicas will end up: one with the change, and one without it. This way, the
    // change is not blamed for moves that would have happened anyway.
    private static IEnumerable<string> WarnAboutMoves(
        PlacementSnapshot before,
        PlacementSnapshot after,
        SchedulingKind kindOfNeededMoves,
        IReadOnlyCollection<ulong> affectedShardIds,
        Func<MovePlanning, IEnumerable<Finding>> findRemainingViolations,
        CancellationToken cancellationToken)
    {
        var scope = after.Shards.Count <= MaxShardsOfSmallCluster
            ? null
            : affectedShardIds.Where(before.Shards.ContainsKey).Take(MaxPredictedShards).ToImmutableSortedSet();
        var oldContext = new HealthContext(PlacementForecast.Predict(before, scope, cancellationToken));
        var newContext = new HealthContext(PlacementForecast.Predict(after, scope, cancellationToken));
        (Shard Old, Shard New)[] shards =
        [
            .. newContext.Snapshot.Shards.FindChangesSince(oldContext.Snapshot.Shards)
                .Where(change => change is { Before: not null, After: { } shard } && HealthContext.ShouldCheck(shard))
                .Select(change => (change.Before!, change.After!)),
        ];
        var shardsBySpread = shards
            .Where(pair => pair.New.Replicas != pair.Old.Replicas && pair.New.Replicas.Length > 1)
            .ToLookup(
                pair => CompareSpread(oldContext.Snapshot, pair.Old, newContext.Snapshot, pair.New),
                pair => pair.New);
        var isPartial = scope is not null && affectedShardIds.Count > MaxPredictedShards;
        var remainingViolations = isPartial
            ? [InvariantText.Of($"Only {MaxPredictedShards} of the {affectedShardIds.Count} affected shards were checked.")]
            : findRemainingViolations(new MovePlanning(newContext.Snapshot, enforcesMoveLimits: false, cancellationToken))
                .Select(finding => $"Moves cannot fix this yet: {finding.Problem}. {finding.Outlook}".TrimEnd());
        var needsMoves = shards.Any(pair => !pair.New.Replicas.SequenceEqual(pair.Old.Replicas));
        var freezeOrPause = needsMoves ? WaitExplainer.DescribeFreezeOrPause(after, kindOfNeededMoves) : null;
        return Describe(
                newContext.Advice,
                shards.Where(pair => pair.New.Replicas.Length < pair.Old.Replicas.Length).Select(pair => pair.New),
                shardsBySpread[SpreadChange.Exposed],
                shardsBySpread[SpreadChange.Crowded],
                newContext.Shards.Where(LosesLastSpare))
            .Concat(remainingViolations)
            .Concat(freezeOrPause is null ? [] : [freezeOrPause]);

        bool LosesLastSpare(Shard shard) =>
            shard.ReplicationFactor > 1
            && !newContext.HasSpareWorker(shard)
            && oldContext.HasSpareWorker(oldContext.Snapshot.FindShard(shard.Id) ?? shard);
    }

    private static SpreadChange CompareSpread(
        PlacementSnapshot before, Shard oldShard, PlacementSnapshot after, Shard newShard)
    {
        if (Topology.SurvivesAnyZoneFailure(before, oldShard) && !Topology.SurvivesAnyZoneFailure(after, newShard))
        {
            return SpreadChange.Exposed;
        }

        if (newShard.Replicas.Length > oldShard.Replicas.Length)
        {
            return SpreadChange.Unchanged;
        }

        var newColocated = Topology.CountMaxColocated(after, newShard);
        var oldColocated = Topology.CountMaxColocated(before, oldShard);
        return newColocated.CompareTo(oldColocated) > 0 ? SpreadChange.Crowded : SpreadChange.Unchanged;
    }

    private static IEnumerable<Finding> FindRemainingViolations(MovePlanning planning, Collection collection)
    {
        ShardTally[] shards = [.. collection.Routes.ShardIds.Order().Select(id => ShardTally.Of(planning.Snapshot, planning.Snapshot.Shards[id]))];
        return CheckerList.All.OfType<ShardChecker>()
            .Where(checker => checker.FixedBy is not null)
            .SelectMany(checker => new FindingBuilder(planning).Build(checker, FindViolatingIds(checker)));

        List<ulong> FindViolatingIds(ShardChecker checker) =>
            [.. shards.Where(tally => checker.IsViolated(planning.Health, tally)).Select(tally => tally.Shard.Id)];
    }

    private static IEnumerable<string> Describe(
        ReplicaAdvice advice,
        IEnumerable<Shard> underReplicated,
        IEnumerable<Shard> vulnerableToZoneLoss,
        IEnumerable<Shard> moreColocated,
        IEnumerable<Shard> withoutSpare)
    {
        (IEnumerable<Shard> Shards, Func<Shard, string> Effect)[] effects =
        [
            (underReplicated, first => $"will have only {Plural.Of(first.Replicas.Length, "replica")}"),
            (vulnerableToZoneLoss, _ => "will have so many replicas in one zone that losing that zone would stop writes"),
            (moreColocated, _ => "will have more replicas in one zone or rack than now"),
            (withoutSpare, first => $"will have {advice.DescribeNoSpare([first.Id])}"),
        ];
        foreach (var (shards, effect) in effects)
        {
            if (shards.OrderBy(shard => shard.Id).ToArray() is [var first, ..] sortedShards)
            {
                yield return Wording.ToSentence($"{Wording.FormatShards([.. sortedShards.Select(shard => shard.Id)])} {effect(first)}");
            }
        }
    }

    private enum SpreadChange
    {
        // The spread of the shard's replicas needs no warning.
        Unchanged,

        // The shard will have more replicas in one zone or rack than before.
        Crowded,

        // The shard could survive the loss of any one zone before the change, but cannot afterwards.
        Exposed,
    }
}
