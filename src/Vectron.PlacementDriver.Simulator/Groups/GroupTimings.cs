namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>How long elections and catch-ups take in shard groups, and how long their logs are kept.</summary>
/// <param name="ElectionTime">
/// The minimum time that a group needs to elect a new leader. The actual time is up to twice as long, depending on the
/// seed.
/// </param>
/// <param name="CatchUpTime">How long a new member takes, after it starts, to receive all of the group's data.</param>
internal sealed record GroupTimings(TimeSpan ElectionTime, TimeSpan CatchUpTime)
{
    /// <summary>The <c>CompactionOverhead</c> of an unchanged Vectron worker.</summary>
    public const int DefaultLogLength = 50;

    /// <summary>Elections and catching up take no time.</summary>
    public static GroupTimings Instant { get; } = new(TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>The timings of real groups with little data.</summary>
    public static GroupTimings Realistic { get; } = new(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(12));

    /// <summary>How long a replica takes to install a snapshot that contains vectors.</summary>
    public TimeSpan InstallTime { get; init; }

    /// <summary>The number of entries that a log keeps before its newest snapshot.</summary>
    public int LogLength { get; init; } = DefaultLogLength;
}
