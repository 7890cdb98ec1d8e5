namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>
/// Tells whether a process does almost nothing but collect its whole heap, again and again. Allocates nothing.
/// </summary>
/// <remarks>
/// If the process is suspended during a collection, the collector reports all that time as its own pause. So every
/// sample has the same weight, however long it took, and a suspension spoils only one of them.
/// </remarks>
internal sealed class ThrashingDetector
{
    /// <summary>How long the caller waits between two samples.</summary>
    public static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(1);

    private const int SampleCount = 10;
    private const double MinPauseShare = 0.9;
    private const int MinFullCollections = 5;

    private readonly (double PauseShare, int FullCollections)[] samples = new (double, int)[SampleCount];
    private int nextSample;

    /// <summary>Whether the latest samples show thrashing.</summary>
    public bool IsThrashing
    {
        get
        {
            var (pauseShares, fullCollections) = (0.0, 0);
            foreach (var sample in samples)
            {
                pauseShares += sample.PauseShare;
                fullCollections += sample.FullCollections;
            }

            return fullCollections >= MinFullCollections && pauseShares / SampleCount >= MinPauseShare;
        }
    }

    /// <summary>Records what the collector has done since the last sample.</summary>
    public void AddSample(TimeSpan elapsed, TimeSpan paused, int fullCollections)
    {
        // The clock that measures pauses may have run on while the other one stood still.
        samples[nextSample] = (Math.Min(1, paused / elapsed), fullCollections);
        nextSample = (nextSample + 1) % SampleCount;
    }
}
