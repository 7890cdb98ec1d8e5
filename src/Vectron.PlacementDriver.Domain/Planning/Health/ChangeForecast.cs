using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Predicts where the replicas will end up with and without an operator's change, and compares the two results. This
/// way, the change is not blamed for moves that would have happened anyway.
/// </summary>
internal sealed class ChangeForecast
{
    // A small cluster is predicted as a whole. In a large cluster, only some of the affected shards are predicted.
    private const int MaxShardsOfSmallCluster = 1_024;
    private const int MaxPredictedShards = 256;

    private readonly PlacementSnapshot stateAfterCommand;
    private readonly int affectedShardCount;
    private readonly bool isPartial;

    // The predicted states once all moves are done, without and with the operator's change.
    private readonly HealthContext baseline;
    private readonly HealthContext changed;

    public ChangeForecast(
        PlacementSnapshot before,
        PlacementSnapshot after,
        IReadOnlyCollection<ulong> affectedShardIds,
        CancellationToken cancellationToken)
    {
        stateAfterCommand = after;
        affectedShardCount = affectedShardIds.Count;

        // Without a scope, all shards are predicted.
        ImmutableSortedSet<ulong>? scope = null;
        if (after.Shards.Count > MaxShardsOfSmallCluster)
        {
            scope = affectedShardIds.Where(before.Shards.ContainsKey).Take(MaxPredictedShards).ToImmutableSortedSet();
            isPartial = affectedShardCount > MaxPredictedShards;
        }

        baseline = new HealthContext(PlacementForecast.Predict(before, scope, cancellationToken));
        changed = new HealthContext(PlacementForecast.Predict(after, scope, cancellationToken));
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
        var shardPairs = FindChangedShards();
        var warnings = FindWeakShards(shardPairs).Describe(changed.Advice).ToList();
        if (isPartial)
        {
            warnings.Add(InvariantText.Of(
                $"Only {MaxPredictedShards} of the {affectedShardCount} affected shards were checked."));
        }
        else
        {
            var planning = new MovePlanning(changed.Snapshot, enforcesMoveLimits: false, cancellationToken);
            foreach (var finding in findRemainingProblems(planning))
            {
                warnings.Add($"Moves cannot fix this yet: {finding.Problem}. {finding.Outlook}".TrimEnd());
            }
        }

        var needsMoves = shardPairs.Any(pair => !pair.Changed.Replicas.SequenceEqual(pair.Baseline.Replicas));
        if (needsMoves && WaitExplainer.DescribeFreezeOrPause(stateAfterCommand, kindOfMoves) is { } freezeOrPause)
        {
            warnings.Add(freezeOrPause);
        }

        return warnings;
    }

    private List<(Shard Baseline, Shard Changed)> FindChangedShards()
    {
        var pairs = new List<(Shard Baseline, Shard Changed)>();
        var differences = changed.Snapshot.Shards.FindChangesSince(baseline.Snapshot.Shards);
        foreach (var (baselineShard, changedShard) in differences)
        {
            if (baselineShard is null || changedShard is null)
            {
                continue;
            }

            if (HealthContext.ShouldCheck(changedShard))
            {
                pairs.Add((baselineShard, changedShard));
            }
        }

        return pairs;
    }

    private WeakShards FindWeakShards(List<(Shard Baseline, Shard Changed)> shardPairs)
    {
        var weakShards = new WeakShards();
        foreach (var (baselineShard, changedShard) in shardPairs)
        {
            if (changedShard.Replicas.Length < baselineShard.Replicas.Length)
            {
                weakShards.WithFewReplicas.Add(changedShard);
            }

            // Comparing the arrays by reference is enough to skip the shards that no move has touched.
            var isUntouched = changedShard.Replicas == baselineShard.Replicas;
            if (isUntouched || changedShard.Replicas.Length <= 1)
            {
                continue;
            }

            if (BecomesVulnerableToZoneLoss(baselineShard, changedShard))
            {
                weakShards.VulnerableToZoneLoss.Add(changedShard);
            }
            else if (BecomesMoreColocated(baselineShard, changedShard))
            {
                weakShards.MoreColocated.Add(changedShard);
            }
        }

        weakShards.WithoutSpare.AddRange(changed.Shards.Where(LosesLastSpare));
        return weakShards;
    }

    private bool BecomesVulnerableToZoneLoss(Shard baselineShard, Shard changedShard) =>
        Topology.SurvivesAnyZoneFailure(baseline.Snapshot, baselineShard)
        && !Topology.SurvivesAnyZoneFailure(changed.Snapshot, changedShard);

    private bool BecomesMoreColocated(Shard baselineShard, Shard changedShard)
    {
        // Additional replicas need no warning, even if they share a zone or rack.
        if (changedShard.Replicas.Length > baselineShard.Replicas.Length)
        {
            return false;
        }

        var changedCounts = Topology.CountMaxColocated(changed.Snapshot, changedShard);
        var baselineCounts = Topology.CountMaxColocated(baseline.Snapshot, baselineShard);
        if (changedCounts.InZone != baselineCounts.InZone)
        {
            return changedCounts.InZone > baselineCounts.InZone;
        }

        return changedCounts.InRack > baselineCounts.InRack;
    }

    private bool LosesLastSpare(Shard changedShard)
    {
        var lacksSpare = changedShard.ReplicationFactor > 1 && !changed.HasSpareWorker(changedShard);
        if (!lacksSpare)
        {
            return false;
        }

        var baselineShard = baseline.Snapshot.FindShard(changedShard.Id) ?? changedShard;
        return baseline.HasSpareWorker(baselineShard);
    }
}
