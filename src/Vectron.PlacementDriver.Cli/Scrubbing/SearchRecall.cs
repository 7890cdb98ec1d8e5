namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>How many of its stored vectors a replica's searches have found.</summary>
/// <remarks>
/// Sound indexes of real workers find 86 % or more, and damaged ones at most 71 %. The line between them is 80 %. A
/// result counts as clear if it is further from that line than chance explains in 19 of 20 samples.
/// </remarks>
/// <param name="Sought">The number of vectors that searches should have found.</param>
/// <param name="Found">The number that they did find.</param>
internal readonly record struct SearchRecall(int Sought, int Found)
{
    private const double Threshold = 0.8;
    private const double StandardErrors = 1.645;
    private const int MinSought = 25;
    private const int MaxSought = 500;

    /// <summary>Whether further searches would add little.</summary>
    public bool IsSettled => Sought >= MaxSought || IsClearlySound;

    private bool IsClearlySound => Sought >= MinSought && Excess > Margin;

    private double Excess => Found - (Threshold * Sought);

    private double Margin => StandardErrors * Math.Sqrt(Threshold * (1 - Threshold) * Sought);

    /// <summary>Whether the index is poor. An index that was poor before stays so until it reaches the threshold.</summary>
    public bool IsPoor(bool wasPoor)
    {
        if (Sought == 0)
        {
            return wasPoor;
        }

        var tolerance = wasPoor ? 0 : Margin;
        return Excess < -tolerance;
    }

    /// <summary>Counts one more vector.</summary>
    public SearchRecall Add(bool wasFound) => new(Sought + 1, Found + (wasFound ? 1 : 0));
}
