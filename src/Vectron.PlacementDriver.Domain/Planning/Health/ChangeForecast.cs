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

    // The predicted states once all moves are done. An "old" shard is from the first, a "new" shard from the second.
    private readonly HealthContext withoutChange;
    private readonly HealthContext withChange;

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

        withoutChange = new HealthContext(PlacementForecast.Predict(before, scope, cancellationToken));
        withChange = new HealthContext(PlacementForecast.Predict(after, scope, cancellationToken));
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
        var changedShards = FindChangedShards();
        var warnings = FindWeakShards(changedShards).Describe(withChange.Advice).ToList();
        if (isPartial)
        {
            warnings.Add(InvariantText.Of(
                $"Only {MaxPredictedShards} of the {affectedShardCount} affected shards were checked."));
        }
        else
        {
            var planning = new MovePlanning(withChange.Snapshot, enforcesMoveLimits: false, cancellationToken);
            foreach (var finding in findRemainingProblems(planning))
            {
                warnings.Add($"Moves cannot fix this yet: {finding.Problem}. {finding.Outlook}".TrimEnd());
            }
        }

        var needsMoves = changedShards.Any(pair => !pair.New.Replicas.SequenceEqual(pair.Old.Replicas));
        if (needsMoves && WaitExplainer.DescribeFreezeOrPause(stateAfterCommand, kindOfMoves) is { } freezeOrPause)
        {
            warnings.Add(freezeOrPause);
        }

        return warnings;
    }

    private List<(Shard Old, Shard New)> FindChangedShards()
    {
        var pairs = new List<(Shard Old, Shard New)>();
        foreach (var (oldShard, newShard) in withChange.Snapshot.Shards.FindChangesSince(withoutChange.Snapshot.Shards))
        {
            if (oldShard is null || newShard is null)
            {
                continue;
            }

            if (HealthContext.ShouldCheck(newShard))
            {
                pairs.Add((oldShard, newShard));
            }
        }

        return pairs;
    }

    private WeakShards FindWeakShards(List<(Shard Old, Shard New)> changedShards)
    {
        var weakShards = new WeakShards();
        foreach (var (oldShard, newShard) in changedShards)
        {
            if (newShard.Replicas.Length < oldShard.Replicas.Length)
            {
                weakShards.WithFewReplicas.Add(newShard);
            }

            // Comparing the arrays by reference is enough to skip the shards that no move has touched.
            var isUntouched = newShard.Replicas == oldShard.Replicas;
            if (isUntouched || newShard.Replicas.Length <= 1)
            {
                continue;
            }

            if (BecomesVulnerableToZoneLoss(oldShard, newShard))
            {
                weakShards.VulnerableToZoneLoss.Add(newShard);
            }
            else if (BecomesMoreColocated(oldShard, newShard))
            {
                weakShards.MoreColocated.Add(newShard);
            }
        }

        weakShards.WithoutSpare.AddRange(withChange.Shards.Where(LosesLastSpare));
        return weakShards;
    }

    private bool BecomesVulnerableToZoneLoss(Shard oldShard, Shard newShard) =>
        Topology.SurvivesAnyZoneFailure(withoutChange.Snapshot, oldShard)
        && !Topology.SurvivesAnyZoneFailure(withChange.Snapshot, newShard);

    private bool BecomesMoreColocated(Shard oldShard, Shard newShard)
    {
        // Additional replicas need no warning, even if they share a zone or rack.
        if (newShard.Replicas.Length > oldShard.Replicas.Length)
        {
            return false;
        }

        var newCounts = Topology.CountMaxColocated(withChange.Snapshot, newShard);
        var oldCounts = Topology.CountMaxColocated(withoutChange.Snapshot, oldShard);
        if (newCounts.InZone != oldCounts.InZone)
        {
            return newCounts.InZone > oldCounts.InZone;
        }

        return newCounts.InRack > oldCounts.InRack;
    }

    private bool LosesLastSpare(Shard newShard)
    {
        var lacksSpare = newShard.ReplicationFactor > 1 && !withChange.HasSpareWorker(newShard);
        if (!lacksSpare)
        {
            return false;
        }

        var oldShard = withoutChange.Snapshot.FindShard(newShard.Id) ?? newShard;
        return withoutChange.HasSpareWorker(oldShard);
    }
}
