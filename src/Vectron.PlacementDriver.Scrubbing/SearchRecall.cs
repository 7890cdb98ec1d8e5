namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>How many of its stored vectors a replica's searches have found.</summary>
/// <remarks>
/// Sound search indexes of real workers find 86 % or more, and damaged indexes at most 71 %. So the threshold is 80 %.
/// A sample is clearly above or below the threshold if it passes a one-sided test at 95 % confidence.
/// </remarks>
/// <param name="Sought">The number of vectors that searches should have found.</param>
/// <param name="Found">The number that they did find.</param>
internal readonly record struct SearchRecall(int Sought, int Found)
{
    private const double Threshold = 0.8;
    private const double OneSided95PercentZScore = 1.645;
    private const int MinSought = 25;
    private const int MaxSought = 500;

    /// <summary>Whether further searches would add little.</summary>
    public bool IsSettled => Sought >= MaxSought || IsClearlySound;

    // How many vectors an index that is exactly at the threshold would find.
    private double RequiredCount => Threshold * Sought;

    // How much that count would vary by chance. It has a binomial distribution.
    private double StandardDeviation => Math.Sqrt(Threshold * (1 - Threshold) * Sought);

    private double MarginOfError => OneSided95PercentZScore * StandardDeviation;

    private bool IsClearlySound => Sought >= MinSought && Found - RequiredCount > MarginOfError;

    /// <summary>
    /// Whether the index is poor. An index becomes poor when it is clearly below the threshold, and stays poor until it
    /// reaches the threshold.
    /// </summary>
    public bool IsPoor(bool wasPoor)
    {
        if (Sought == 0)
        {
            return wasPoor;
        }

        var shortfall = RequiredCount - Found;
        var toleratedShortfall = wasPoor ? 0 : MarginOfError;
        return shortfall > toleratedShortfall;
    }

    /// <summary>Counts one more vector.</summary>
    public SearchRecall Add(bool wasFound) => wasFound ? new(Sought + 1, Found + 1) : new(Sought + 1, Found);
}
