namespace Vectron.PlacementDriver.Cli.Scrubbing;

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

    private bool IsClearlySound => Sought >= MinSought && FoundAboveThreshold > MarginOfError;

    private double FoundAboveThreshold => Found - (Threshold * Sought);

    private double MarginOfError => OneSided95PercentZScore * Math.Sqrt(Threshold * (1 - Threshold) * Sought);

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

        var tolerance = wasPoor ? 0 : MarginOfError;
        return FoundAboveThreshold < -tolerance;
    }

    /// <summary>Counts one more vector.</summary>
    public SearchRecall Add(bool wasFound) => new(Sought + 1, Found + (wasFound ? 1 : 0));
}
