namespace Vectron.PlacementDriver.Platform.Processes;

/// <summary>The backoff of elections and scheduled tasks, which have no retry loop that Polly could run.</summary>
public static class Backoff
{
    /// <summary>Doubles a time as often as given, up to a limit.</summary>
    public static TimeSpan GetDelay(TimeSpan first, int doublings, TimeSpan limit) =>
        TimeSpan.FromTicks((long)Math.Min(Math.ScaleB(first.Ticks, doublings), limit.Ticks));
}
