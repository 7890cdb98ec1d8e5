using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Server.Health;

namespace Vectron.PlacementDriver.Server.Tests.Health;

public sealed class HealthReportsTests
{
    private static readonly PlacementSnapshot First = PlacementSnapshot.Empty with { Revision = 1 };
    private static readonly PlacementSnapshot Second = PlacementSnapshot.Empty with { Revision = 2 };

    // Each reading advances this clock, so a report seems to take 100 ms.
    private readonly FakeTimeProvider time = new() { AutoAdvanceAmount = TimeSpan.FromMilliseconds(100) };

    [Fact]
    public void Of_EvaluatesEachStateOnce()
    {
        var reports = new HealthReports(time);

        reports.Of(First).Should().BeSameAs(reports.Of(First));
        reports.Of(Second).Snapshot.Should().BeSameAs(Second);
    }

    [Fact]
    public void Recent_ReusesAnExpensiveReportForALimitedTime()
    {
        var reports = new HealthReports(time);
        var first = reports.Recent(First);

        reports.Recent(Second).Should().BeSameAs(first);
        time.Advance(TimeSpan.FromSeconds(2));
        reports.Recent(Second).Snapshot.Should().BeSameAs(Second);
    }
}
