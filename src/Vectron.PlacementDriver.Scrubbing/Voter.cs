using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>A replica that takes part in a <see cref="ShardVote"/>.</summary>
/// <remarks>
/// A replica's <i>sample</i> is the vectors that its own searches found. If one replica found a and b, and another
/// found b and c, there are three <i>readings</i>: for each of a, b and c, what every replica holds of that vector.
/// </remarks>
internal sealed class Voter
{
    private readonly HashSet<int> sampleHolderPositions;

    /// <summary>Creates the voter for one replica.</summary>
    /// <param name="position">The value of <see cref="Position"/>.</param>
    /// <param name="copy">The replica's copy, as the driver described it.</param>
    /// <param name="readings">The readings of all sampled vectors.</param>
    /// <param name="foundIds">The ids that this replica's searches returned.</param>
    public Voter(
        int position, CopyDescription copy, IReadOnlyList<VectorReading> readings, IReadOnlySet<string> foundIds)
    {
        Position = position;
        WorkerId = copy.WorkerId;
        IsCredible = copy.Proven;
        IsNewcomer = copy.Newcomer;
        HasFullSnapshots = copy.FullSnapshots;
        IsEmpty = readings.All(reading => reading.Answers[position] == VectorReading.Absent);

        var sample = readings.Where(reading => reading.IsHeldBy(position) && foundIds.Contains(reading.Id)).ToList();
        sampleHolderPositions = FindPositionsHoldingMostOf(sample);
        SampleIds = sample.Select(reading => reading.Id).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>The replica's index in <see cref="VectorReading.Answers"/>.</summary>
    public int Position { get; }

    /// <summary>The replica's worker.</summary>
    public ulong WorkerId { get; }

    /// <summary>Whether the driver has no evidence that the replica lacks vectors.</summary>
    public bool IsCredible { get; }

    /// <summary>Whether the replica joined later and was never proven. Another voter may have filled it.</summary>
    public bool IsNewcomer { get; }

    /// <summary>Whether snapshots can bring vectors to the replica. Otherwise a newcomer starts empty.</summary>
    public bool HasFullSnapshots { get; }

    /// <summary>Whether the replica answered "absent" in every reading.</summary>
    public bool IsEmpty { get; }

    /// <summary>The ids of the replica's sample.</summary>
    public IReadOnlySet<string> SampleIds { get; }

    /// <summary>Whether another replica holds more than half of this replica's sample.</summary>
    public bool IsSampleMostlyHeldBy(Voter other) => sampleHolderPositions.Contains(other.Position);

    private static HashSet<int> FindPositionsHoldingMostOf(List<VectorReading> sample)
    {
        var heldCounts = sample.SelectMany(reading => reading.HolderPositions).CountBy(position => position);
        var positions = new HashSet<int>();
        foreach (var (position, heldCount) in heldCounts)
        {
            var holdsMost = 2 * heldCount > sample.Count;
            if (holdsMost)
            {
                positions.Add(position);
            }
        }

        return positions;
    }
}
