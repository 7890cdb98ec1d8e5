using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

public sealed class MarkWorkersUnhealthyTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(2);

    [Fact]
    public void Apply_OneWorkerSilentForTheTimeout_MarksOnlyThatWorker()
    {
        cluster.MarkUnhealthy(2);

        cluster.Worker(1).Healthy.Should().BeTrue();
        cluster.Worker(2).Healthy.Should().BeFalse();
        cluster.Worker(2).State.Should().Be(WorkerState.Ready);
    }

    [Fact]
    public void Apply_HeartbeatArrivedAfterTheLivenessCheck_LeavesTheWorkerHealthy()
    {
        var silentWorker = new SilentWorker(2, cluster.Worker(2).LastHeartbeatUnixMs);
        cluster.UnixMs += 30_000;
        cluster.SendHeartbeat(2);
        cluster.UnixMs += 30_000;

        cluster.Apply(new MarkWorkersUnhealthy([silentWorker]));

        cluster.Worker(2).Healthy.Should().BeTrue();
    }

    [Fact]
    public void Apply_SilentForLessThanTheTimeout_ChangesNothing()
    {
        var revision = cluster.Current.Revision;
        cluster.UnixMs += 29_999;

        cluster.Apply(new MarkWorkersUnhealthy([new SilentWorker(2, cluster.Worker(2).LastHeartbeatUnixMs)]));

        cluster.Worker(2).Healthy.Should().BeTrue();
        cluster.Current.Revision.Should().Be(revision);
    }

    [Fact]
    public void Apply_UnknownDuplicateOrInvalidEntries_ChangesNothing()
    {
        var outcome = cluster.Apply(new MarkWorkersUnhealthy(
            [new SilentWorker(0, 0), new SilentWorker(9, long.MinValue), new SilentWorker(1, long.MinValue), new SilentWorker(1, -1)]));

        outcome.IsAccepted.Should().BeTrue();
        cluster.Worker(1).Healthy.Should().BeTrue();
    }

    [Fact]
    public void Heartbeat_FromAnUnhealthyWorker_MakesTheWorkerHealthyAgain()
    {
        cluster.MarkUnhealthy(2);

        cluster.SendHeartbeat(2);

        cluster.Worker(2).Healthy.Should().BeTrue();
    }

    [Fact]
    public void FindSilent_LeaderWasElectedLessThanTheTimeoutAgo_FindsNoWorker() =>
        LivenessCheck.FindSilent(cluster.Current, cluster.UnixMs + 100_000, cluster.UnixMs + 70_001).Should().BeEmpty();

    [Fact]
    public void FindSilent_LeaderWasElectedLongEnoughAgo_FindsTheSilentWorkers()
    {
        var electedUnixMs = cluster.UnixMs;
        var lastHeartbeatUnixMs = cluster.Worker(2).LastHeartbeatUnixMs;
        cluster.UnixMs += 1_000;
        cluster.SendHeartbeat(1);

        LivenessCheck.FindSilent(cluster.Current, electedUnixMs + 30_000, electedUnixMs).Should().Equal(new SilentWorker(2, lastHeartbeatUnixMs));
        LivenessCheck.FindSilent(cluster.Current, electedUnixMs + 29_999, electedUnixMs).Should().BeEmpty();
    }

    [Fact]
    public void FindSilent_SkipsUnhealthyAndJoiningWorkers()
    {
        cluster.MarkUnhealthy(1, 2);
        cluster.Register(3);

        LivenessCheck.FindSilent(cluster.Current, cluster.UnixMs + 1_000_000, 0).Should().BeEmpty();
    }
}
