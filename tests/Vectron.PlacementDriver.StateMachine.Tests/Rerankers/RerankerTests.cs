using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Rerankers;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Rerankers;

public sealed class RerankerTests
{
    private readonly TestCluster cluster = new();

    [Fact]
    public void Register_SameAddress_GetsTheSameId()
    {
        Register("a:1").Id.Should().Be(1);
        Register("b:1").Id.Should().Be(2);
        cluster.Apply(Registration("a:1") with { Capabilities = ["gpu", "gpu"] }).Id.Should().Be(1);

        cluster.Current.Rerankers[1].Capabilities.Should().Equal("gpu");
        cluster.Current.Rerankers[1].Healthy.Should().BeTrue();
    }

    [Fact]
    public void Register_BeyondTheLimit_IsRefusedExceptForKnownRerankers()
    {
        cluster.Apply(UpdateSettings.ForAll(new ClusterSettings { MaxWorkers = 1 }));
        Register("a:1");

        Register("b:1").Message.Should().Be("the cluster has 1 reranker, and the limit is 1");
        Register("a:1").IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData("", "reranker grpc_address is required")]
    [InlineData("a", "reranker grpc_address 'a' must be host:port")]
    public void Register_InvalidAddress_IsRefused(string address, string expected) =>
        Register(address).Message.Should().StartWith(expected);

    [Fact]
    public void Heartbeat_FromAnUnknownReranker_IsNotFound() =>
        cluster.Apply(new RecordRerankerHeartbeat(3, WorkerLoad.None)).Reason.Should().Be(RejectionReason.NotFound);

    [Fact]
    public void MarkSilent_NoHeartbeats_MarksTheRerankerUnhealthyAndLaterRemovesIt()
    {
        Register("a:1");
        FindSilentAfter(29_999).Should().BeEmpty();
        MarkSilentAfter(30_000);
        cluster.Current.Rerankers[1].Healthy.Should().BeFalse();
        FindSilentAfter(30_001).Should().BeEmpty("the reranker is already marked unhealthy");

        cluster.Apply(new RecordRerankerHeartbeat(1, WorkerLoad.None with { CpuMilliPercent = 7 }));
        cluster.Current.Rerankers[1].Healthy.Should().BeTrue();
        cluster.Current.Rerankers[1].Load.CpuMilliPercent.Should().Be(7);

        MarkSilentAfter(86_400_000);
        cluster.Current.Rerankers.Should().BeEmpty();
        Register("a:1").Id.Should().Be(2);
    }

    [Fact]
    public void MarkSilent_HeartbeatArrivedAfterTheLivenessCheck_KeepsTheRerankerHealthy()
    {
        Register("a:1");
        var silentRerankers = FindSilentAfter(30_000);
        cluster.UnixMs += 1;
        cluster.Apply(new RecordRerankerHeartbeat(1, WorkerLoad.None));
        cluster.UnixMs += 30_000;

        cluster.Apply(new MarkRerankersSilent(silentRerankers));

        cluster.Current.Rerankers[1].Healthy.Should().BeTrue();
    }

    [Fact]
    public void FindSilent_LeaderWasElectedTooRecently_FindsNoReranker()
    {
        Register("a:1");

        RerankerLivenessCheck.FindSilent(cluster.Current, cluster.UnixMs + 90_000, cluster.UnixMs + 60_001).Should().BeEmpty();
    }

    private ImmutableArray<SilentReranker> FindSilentAfter(long elapsedMs) =>
        RerankerLivenessCheck.FindSilent(cluster.Current, cluster.UnixMs + elapsedMs, 0);

    private void MarkSilentAfter(long elapsedMs)
    {
        var silentRerankers = FindSilentAfter(elapsedMs);
        silentRerankers.Should().ContainSingle();
        cluster.UnixMs += elapsedMs;
        cluster.Apply(new MarkRerankersSilent(silentRerankers));
    }

    private CommandOutcome Register(string address) => cluster.Apply(Registration(address));

    private static RegisterReranker Registration(string address) =>
        new(address, [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""));
}
