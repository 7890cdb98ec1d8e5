namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>The durations of elections and catch-ups in shard groups.</summary>
/// <param name="ElectionTime">
/// The minimum time that a group needs to elect a new leader. The actual time is up to twice as long, depending on the
/// seed.
/// </param>
/// <param name="CatchUpTime">How long a new member takes, after it starts, to receive all of the group's data.</param>
internal sealed record GroupTimings(TimeSpan ElectionTime, TimeSpan CatchUpTime)
{
    /// <summary>Elections and catching up take no time.</summary>
    public static GroupTimings Instant { get; } = new(TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>The timings of real groups with little data.</summary>
    public static GroupTimings Realistic { get; } = new(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(12));
}
