using Microsoft.Extensions.Time.Testing;

namespace Vectron.PlacementDriver.Testing;

/// <summary>
/// A fake clock whose wall-clock time can be changed. As on a real machine, such a change does not affect the monotonic
/// time that <see cref="GetTimestamp"/> returns.
/// </summary>
public sealed class SettableTimeProvider(DateTimeOffset start) : FakeTimeProvider(start)
{
    private TimeSpan wallClockOffset;
    private long bootTicks;

    /// <summary>Restarts the monotonic time at zero, as the boot of a machine does.</summary>
    public void Reboot() => bootTicks = base.GetUtcNow().UtcTicks;

    /// <summary>Moves the wall clock forward, or backward if the offset is negative.</summary>
    public void ShiftWallClock(TimeSpan offset) => wallClockOffset += offset;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + wallClockOffset;

    /// <inheritdoc/>
    public override long GetTimestamp() => base.GetUtcNow().UtcTicks - bootTicks;
}
