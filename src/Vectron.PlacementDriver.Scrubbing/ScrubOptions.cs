namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>The sample size, rate limit and timeout of a scrub.</summary>
/// <param name="Searches">The number of searches to run on each replica to collect the sample.</param>
/// <param name="Rate">The maximum number of calls per second to one worker.</param>
/// <param name="Timeout">The time limit of one call.</param>
/// <param name="DryRun">Whether to only report, and tell the driver nothing.</param>
public sealed record ScrubOptions(int Searches, int Rate, TimeSpan Timeout, bool DryRun);
