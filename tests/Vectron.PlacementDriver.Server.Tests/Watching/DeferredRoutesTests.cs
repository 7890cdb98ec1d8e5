using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>Tests the steps whose routes the feed does not compare at once.</summary>
public sealed class DeferredRoutesTests
{
    private const int ShardCount = 100;

    private readonly FakeTimeProvider time = new();
    private readonly InMemoryReplicationHost replication;
    private readonly long firstRevision;

    public DeferredRoutesTests()
    {
        replication = new InMemoryReplicationHost(time);
        replication.Restore(BusyFleet.Create(workerCount: 3, ShardCount, replication.NowUnixMs));
        firstRevision = replication.Current.Revision;
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(5, false)]
    public void Watcher_ThatResumes_GetsTheRoutesOfEachStep(int seconds, bool isFirstStillDeferred)
    {
        var feed = new WatchFeed(replication);

        SuspectAndReturn(seconds);

        var steps = feed.FindStepsAfter(firstRevision).Steps;
        steps.Select(step => step.IsDeferred).Should().Equal(isFirstStillDeferred, true);
        steps[0].ChangedRoutes.Count(route => route.After!.Targets.Length == 2).Should().Be(ShardCount);
        steps[1].ChangedRoutes.Count(route => route.After!.Targets.Length == 3).Should().Be(ShardCount);
    }

    [Fact]
    public void Steps_BeyondTheBudget_AreDroppedWithoutAComparison()
    {
        var feed = new WatchFeed(replication, maxBytes: 1);
        replication.Apply(new MarkWorkersSuspect([new SilentWorker(2, replication.NowUnixMs)]));
        var dropped = feed.FindStepsAfter(firstRevision).Steps.Single();

        SuspectAndReturn(seconds: 10);

        dropped.IsDeferred.Should().BeTrue();
        feed.FindStepsAfter(firstRevision).NeedsSnapshot.Should().BeTrue();
    }

    private void SuspectAndReturn(int seconds)
    {
        replication.Apply(new MarkWorkersSuspect([new SilentWorker(1, replication.NowUnixMs)]));
        time.Advance(TimeSpan.FromSeconds(seconds));
        replication.Apply(BusyFleet.CreateHeartbeat(replication.Current, workerId: 1));
    }
}
