using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Two replicas reported different numbers of vectors at the same log index, so their copies differ.</summary>
/// <param name="WorkerId">The worker with the fewest vectors.</param>
/// <param name="Vectors">Its count.</param>
/// <param name="HolderId">The worker with the most vectors.</param>
/// <param name="HolderVectors">Its count.</param>
public sealed record CountDifference(ulong WorkerId, long Vectors, ulong HolderId, long HolderVectors)
{
    /// <summary>The revision at which it was recorded. A scrub that began earlier has not looked for it.</summary>
    public long Revision { get; init; }

    /// <summary>The copies that differ from a majority, in order of worker id; null if no majority agreed.</summary>
    [SinceLevel(Level14.OutlyingCounts)]
    public ImmutableArray<CountOutlier>? Outliers { get; init; }

    /// <summary>Whether a worker is one of the two that it names as an example.</summary>
    public bool Concerns(ulong workerId) => workerId == WorkerId || workerId == HolderId;

    /// <summary>Finds a worker's copy among the <see cref="Outliers"/>; null if it is not one.</summary>
    internal CountOutlier? FindOutlier(ulong workerId)
    {
        foreach (var outlier in Outliers ?? [])
        {
            if (outlier.WorkerId == workerId)
            {
                return outlier;
            }
        }

        return null;
    }

    /// <summary>Returns what is left of the finding once a worker's copy is gone; null for nothing.</summary>
    internal CountDifference? Without(ulong workerId)
    {
        if (Outliers is not { } outliers)
        {
            return Concerns(workerId) ? null : this;
        }

        var others = outliers.RemoveAll(outlier => outlier.WorkerId == workerId);
        return others.IsEmpty ? null : this with { Outliers = others };
    }
}
