namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>A real clock that a test can set forward. Its timers are not affected.</summary>
internal sealed class SkippingClock : TimeProvider
{
    private long skippedTicks;

    private TimeSpan Skipped => TimeSpan.FromTicks(Volatile.Read(ref skippedTicks));

    public void Skip(TimeSpan duration) => Interlocked.Add(ref skippedTicks, duration.Ticks);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Skipped;

    public override long GetTimestamp() => base.GetTimestamp() + (long)(Skipped.TotalSeconds * TimestampFrequency);
}
