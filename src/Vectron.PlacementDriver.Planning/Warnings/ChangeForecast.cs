using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Warnings;

/// <summary>
/// Predicts where the replicas will end up with and without an operator's change, and compares the two results. This
/// way, the change is not blamed for moves that would have happened anyway.
/// </summary>
internal sealed class ChangeForecast
{
    // A small cluster is predicted as a whole. In a large cluster, only some of the affected shards are predicted.
    private const int MaxPredictedShards = 256;

    // The state with the operator's change, in which no replica has moved yet.
    private readonly PlacementSnapshot stateAfterChange;
    private readonly IReadOnlyCollection<ulong> affectedShardIds;
    private readonly bool isPartial;

    // The predicted states once all moves are done: without the operator's change (baseline) and with it (proposed).
    private readonly HealthContext baseline;
    private readonly HealthContext proposed;

    public ChangeForecast(
        PlacementSnapshot before,
        PlacementSnapshot after,
        IReadOnlyCollection<ulong> affectedShardIds,
        CancellationToken cancellationToken)
    {
        stateAfterChange = after;
        this.affectedShardIds = affectedShardIds;

        // Without a scope, all shards are predicted.
        ImmutableSortedSet<ulong>? scope = null;
        if (after.Shards.Count > MovePlanning.MaxShardsOfSmallCluster)
        {
            scope = affectedShardIds.Where(before.Shards.ContainsKey).Take(MaxPredictedShards).ToImmutableSortedSet();
            isPartial = affectedShardIds.Count > MaxPredictedShards;
        }

        baseline = new HealthContext(PlacementForecast.Predict(before, scope, cancellationToken));
        proposed = new HealthContext(PlacementForecast.Predict(after, scope, cancellationToken));
    }

    /// <summary>Warns about weakened shards, problems that moves cannot fix, and a freeze or pause.</summary>
    /// <param name="kindOfMoves">The kind of scheduling that carries out the change.</param>
    /// <param name="findRemainingProblems">Checks the state that is predicted with the change.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public List<string> GetWarnings(
        SchedulingKind kindOfMoves,
        Func<MovePlanning, IEnumerable<Finding>> findRemainingProblems,
        CancellationToken cancellationToken)
    {
        var shardPairs = FindDifferingShards();
        var warnings = FindWeakShards(shardPairs).Describe(proposed.Advice).ToList();
        if (isPartial)
        {
            warnings.Add(InvariantText.Of(
                $"Only {MaxPredictedShards} of the {affectedShardIds.Count} affected shards were checked."));
        }
        else
        {
            // Moves were predicted for every affected shard, so a problem that remains is one that moves cannot fix.
            var planning = new MovePlanning(proposed.Snapshot, enforcesMoveLimits: false, cancellationToken);
            foreach (var finding in findRemainingProblems(planning))
            {
                warnings.Add($"Moves cannot fix this yet: {finding.Problem}. {finding.Outlook}".TrimEnd());
            }
        }

        var needsMoves = shardPairs.Any(pair => !pair.Proposed.Replicas.SequenceEqual(pair.Baseline.Replicas));
        if (needsMoves && WaitExplainer.DescribeFreezeOrPause(stateAfterChange, kindOfMoves) is { } freezeOrPause)
        {
            warnings.Add(freezeOrPause);
        }

        return warnings;
    }

    private List<(Shard Baseline, Shard Proposed)> FindDifferingShards()
    {
        var pairs = new List<(Shard Baseline, Shard Proposed)>();
        var differences = proposed.Snapshot.Shards.FindChangesSince(baseline.Snapshot.Shards);
        foreach (var (baselineShard, proposedShard) in differences)
        {
            if (baselineShard is null || proposedShard is null)
            {
                continue;
            }

            if (HealthContext.ShouldCheck(proposedShard))
            {
                pairs.Add((baselineShard, proposedShard));
            }
        }

        return pairs;
    }

    private WeakShards FindWeakShards(List<(Shard Baseline, Shard Proposed)> shardPairs)
    {
        var weakShards = new WeakShards();
        foreach (var (baselineShard, proposedShard) in shardPairs)
        {
            if (proposedShard.Replicas.Length < baselineShard.Replicas.Length)
            {
                weakShards.WithFewReplicas.Add(proposedShard);
            }

            // Comparing the arrays by reference is enough to skip the shards that no move has touched.
            var isUntouched = proposedShard.Replicas == baselineShard.Replicas;
            if (isUntouched || proposedShard.Replicas.Length <= 1)
            {
                continue;
            }

            if (BecomesVulnerableToZoneLoss(baselineShard, proposedShard))
            {
                weakShards.VulnerableToZoneLoss.Add(proposedShard);
            }
            else if (BecomesMoreColocated(baselineShard, proposedShard))
            {
                weakShards.MoreColocated.Add(proposedShard);
            }
        }

        weakShards.WithoutSpare.AddRange(FindShardsThatMayLoseSpare(shardPairs).Where(LosesLastSpare));
        return weakShards;
    }

    // A shard can lose its last spare worker without changing itself: by new rules, or if the eligible workers change.
    private IEnumerable<Shard> FindShardsThatMayLoseSpare(List<(Shard Baseline, Shard Proposed)> shardPairs)
    {
        if (!ListEligibleWorkers(proposed).SequenceEqual(ListEligibleWorkers(baseline)))
        {
            return proposed.Shards;
        }

        var ids = shardPairs.Select(pair => pair.Proposed.Id).Union(affectedShardIds).Order();
        return ids.Select(id => proposed.Snapshot.Shards[id]).Where(HealthContext.ShouldCheck);
    }

    private static IEnumerable<(ulong Id, string? Pool)> ListEligibleWorkers(HealthContext context) =>
        context.EligibleWorkers.Workers.Select(worker => (worker.Id, worker.Pool));

    private bool BecomesVulnerableToZoneLoss(Shard baselineShard, Shard proposedShard) =>
        Topology.SurvivesAnyZoneFailure(baseline.Snapshot, baselineShard)
        && !Topology.SurvivesAnyZoneFailure(proposed.Snapshot, proposedShard);

    private bool BecomesMoreColocated(Shard baselineShard, Shard proposedShard)
    {
        // Additional replicas need no warning, even if they share a zone, rack or host.
        if (proposedShard.Replicas.Length > baselineShard.Replicas.Length)
        {
            return false;
        }

        var proposedCounts = Topology.CountMaxColocated(proposed.Snapshot, proposedShard);
        var baselineCounts = Topology.CountMaxColocated(baseline.Snapshot, baselineShard);
        if (proposedCounts.InZone != baselineCounts.InZone)
        {
            return proposedCounts.InZone > baselineCounts.InZone;
        }

        if (proposedCounts.InRack != baselineCounts.InRack)
        {
            return proposedCounts.InRack > baselineCounts.InRack;
        }

        return Topology.CountMaxOnHost(proposed.Snapshot, proposedShard)
            > Topology.CountMaxOnHost(baseline.Snapshot, baselineShard);
    }

    private bool LosesLastSpare(Shard proposedShard)
    {
        var lacksSpare = proposedShard.ReplicationFactor > 1 && !proposed.HasSpareWorker(proposedShard);
        if (!lacksSpare)
        {
            return false;
        }

        var baselineShard = baseline.Snapshot.FindShard(proposedShard.Id) ?? proposedShard;
        return baseline.HasSpareWorker(baselineShard);
    }
}
