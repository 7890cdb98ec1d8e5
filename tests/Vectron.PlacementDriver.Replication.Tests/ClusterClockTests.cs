using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests;

public sealed class ClusterClockTests
{
    private static readonly DateTimeOffset StartTime = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private readonly SettableTimeProvider time = new(StartTime);
    private readonly ClusterClock clock;
    private long stateClockUnixMs;

    public ClusterClockTests() => clock = new ClusterClock(time, () => stateClockUnixMs);

    [Fact]
    public void Now_WithANormalWallClock_EqualsTheWallClock()
    {
        GetElapsedClusterTime().Should().Be(TimeSpan.Zero);

        time.Advance(TimeSpan.FromDays(3));

        GetElapsedClusterTime().Should().Be(TimeSpan.FromDays(3));
    }

    [Fact]
    public void Now_AfterTheWallClockIsSetBack_RunsSlowerUntilTheWallClockCatchesUp()
    {
        time.ShiftWallClock(TimeSpan.FromSeconds(100));
        GetElapsedClusterTime().Should().Be(TimeSpan.FromSeconds(100));

        time.ShiftWallClock(TimeSpan.FromSeconds(-100));

        GetElapsedClusterTime().Should().Be(TimeSpan.FromSeconds(100));
        for (var second = 0; second < 10; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            GetElapsedClusterTime().Should().Be(TimeSpan.FromSeconds(100 + (0.9 * (second + 1))), "frequent reads must not slow the clock");
        }

        time.Advance(TimeSpan.FromSeconds(989));
        GetElapsedClusterTime().Should().Be(TimeSpan.FromSeconds(100 + (0.9 * 999)));
        time.Advance(TimeSpan.FromSeconds(10));
        GetElapsedClusterTime().Should().Be(TimeSpan.FromSeconds(1009), "the wall clock has caught up");
    }

    [Fact]
    public void Now_WithALaterTimeInTheState_ContinuesFromThatTime()
    {
        stateClockUnixMs = StartTime.AddHours(1).ToUnixTimeMilliseconds();
        GetElapsedClusterTime().Should().Be(TimeSpan.FromHours(1));

        time.Advance(TimeSpan.FromSeconds(10));

        GetElapsedClusterTime().Should().Be(TimeSpan.FromHours(1) + TimeSpan.FromSeconds(9));
    }

    [Fact]
    public void Now_WhenTheWallClockIsSetForward_EqualsTheWallClock()
    {
        _ = clock.NowUnixMs;

        time.ShiftWallClock(TimeSpan.FromDays(365));

        GetElapsedClusterTime().Should().Be(TimeSpan.FromDays(365));
    }

    private TimeSpan GetElapsedClusterTime() => TimeSpan.FromMilliseconds(clock.NowUnixMs - StartTime.ToUnixTimeMilliseconds());
}
