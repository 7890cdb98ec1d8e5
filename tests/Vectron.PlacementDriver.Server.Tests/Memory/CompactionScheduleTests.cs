using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Memory;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

public sealed class CompactionScheduleTests
{
    private const long Mebibyte = 1 << 20;

    private readonly FakeTimeProvider time = new();

    [Theory]
    [InlineData(500, 35, 191, true)] // A small cluster's leader, after an hour of heavy load.
    [InlineData(500, 35, 16, true)]
    [InlineData(500, 35, 15, false)]
    [InlineData(500, 50, 191, true)]
    [InlineData(500, 51, 191, false)]
    [InlineData(60_000, 51, 191, false)] // Clients feel a long pause even if it causes no election.
    [InlineData(100, 35, 191, false)]
    public void Compaction_IsDueOnlyForASmallHeapWithMuchFreeSpace(
        int electionTimeoutMs, long usedMebibytes, long freeMebibytes, bool expected)
    {
        var schedule = new CompactionSchedule(TimeSpan.FromMilliseconds(electionTimeoutMs), time);

        schedule.IsDue(usedMebibytes * Mebibyte, freeMebibytes * Mebibyte).Should().Be(expected);
    }

    [Theory]
    [InlineData(500, 100, 0, true)]
    [InlineData(500, 101, 599, false)]
    [InlineData(500, 101, 600, true)]
    [InlineData(250, 51, 599, false)]
    public void Compaction_AfterALongPause_WaitsTenMinutes(
        int electionTimeoutMs, int pauseMs, int laterSeconds, bool expected)
    {
        var schedule = new CompactionSchedule(TimeSpan.FromMilliseconds(electionTimeoutMs), time);

        schedule.RecordPause(TimeSpan.FromMilliseconds(pauseMs));
        time.Advance(TimeSpan.FromSeconds(laterSeconds));

        schedule.IsDue(20 * Mebibyte, 100 * Mebibyte).Should().Be(expected);
    }
}
