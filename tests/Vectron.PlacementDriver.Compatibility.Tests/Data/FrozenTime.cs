namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>A clock that stands still at the time when the data was stored, so that nothing expires.</summary>
internal sealed class FrozenTime(long unixMs) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(unixMs);
}
