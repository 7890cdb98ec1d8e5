namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>A clock that always returns the time at which the test data was stored, so that nothing expires.</summary>
internal sealed class FixedTimeProvider(long unixMs) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(unixMs);
}
