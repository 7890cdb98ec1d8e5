namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A time provider whose timestamps follow the system clock, but which a test can move forward.</summary>
internal sealed class SkippingTimeProvider : TimeProvider
{
    private long skippedTicks;

    public override long GetTimestamp() => base.GetTimestamp() + Volatile.Read(ref skippedTicks);

    public void Skip(TimeSpan duration) => Interlocked.Add(ref skippedTicks, (long)(duration.TotalSeconds * TimestampFrequency));
}
