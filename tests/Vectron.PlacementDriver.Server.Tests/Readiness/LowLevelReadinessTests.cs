using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Readiness;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Readiness;

public sealed class LowLevelReadinessTests
{
    [Theory]
    [InlineData(12, "this node serves only from level 13 on, and the cluster is below it")]
    [InlineData(13, "this node is not serving")]
    public async Task PublicReason_NamesALevelThatIsTooLow_ButNoNode(int level, string publicReason)
    {
        var host = new InMemoryReplicationHost(TimeProvider.System, featureLevel: level);
        host.Apply(new InitializeCluster(new ClusterIdentity(7, new string('a', 32)), ClusterSettings.Default));
        host.UpdateStatus(status => status with { WaitingFor = "waiting for pd2:7001" });
        using var gate = new CallGate();
        var checker = new ReadinessChecker(host, gate, TimeProvider.System);

        var failure = await checker.FindFailureAsync(CancellationToken.None);

        failure.Should().Be(new ReadinessFailure("waiting for pd2:7001", publicReason));
    }
}
