namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>A clock whose timestamp the test sets.</summary>
internal sealed class ManualClock : TimeProvider
{
    public long Seconds { get; set; }

    public override long TimestampFrequency => 1;

    public override long GetTimestamp() => Seconds;
}
