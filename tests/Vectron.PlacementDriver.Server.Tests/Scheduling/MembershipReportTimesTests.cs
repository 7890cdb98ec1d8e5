using Vectron.PlacementDriver.Server.Scheduling;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class MembershipReportTimesTests
{
    private const long StartUnixMs = 1_000;
    private const long ReportUnixMs = 9_000;

    [Theory]
    [InlineData(1_024UL)]
    [InlineData(2_047UL)]
    public void ForgetDeletedShards_OneShardIsLeft_KeepsOnlyItsPage(ulong remainingId)
    {
        var times = new MembershipReportTimes();
        times.Restart(StartUnixMs);
        ulong[] shardIds = [1_023, remainingId, 2_048];
        foreach (var shardId in shardIds)
        {
            times.Record(workerId: 1, shardId, ReportUnixMs);
        }

        times.ForgetDeletedShards(id => id == remainingId);

        shardIds.Select(times.GetLastReportUnixMs).Should().Equal(StartUnixMs, ReportUnixMs, StartUnixMs);
    }
}
