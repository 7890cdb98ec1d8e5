using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class HealthReportCacheTests
{
    private static readonly PlacementSnapshot FirstSnapshot = PlacementSnapshot.Empty with { Revision = 1 };
    private static readonly PlacementSnapshot SecondSnapshot = PlacementSnapshot.Empty with { Revision = 2 };

    // This clock advances whenever it is read, so building a report appears to take 100 ms.
    private readonly FakeTimeProvider time = new() { AutoAdvanceAmount = TimeSpan.FromMilliseconds(100) };

    [Fact]
    public void GetOrCreate_EvaluatesEachSnapshotOnce()
    {
        using var cache = new HealthReportCache(time);

        cache.GetOrCreate(FirstSnapshot).Should().BeSameAs(cache.GetOrCreate(FirstSnapshot));
        cache.GetOrCreate(SecondSnapshot).Snapshot.Should().BeSameAs(SecondSnapshot);
    }

    [Fact]
    public void GetRecent_ReusesAnExpensiveReportForALimitedTime()
    {
        using var cache = new HealthReportCache(time);
        var firstReport = cache.GetRecent(FirstSnapshot);

        cache.GetRecent(SecondSnapshot).Should().BeSameAs(firstReport);
        time.Advance(TimeSpan.FromSeconds(2));
        cache.GetRecent(SecondSnapshot).Snapshot.Should().BeSameAs(SecondSnapshot);
    }
}
