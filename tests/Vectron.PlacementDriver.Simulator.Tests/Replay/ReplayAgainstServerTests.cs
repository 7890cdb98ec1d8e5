using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>Replays the recorded trace against the real server.</summary>
public sealed class ReplayAgainstServerTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Run_RecordedTrace_FindsNoContractBreaches()
    {
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        var calls = TraceFile.Read(RecordedTrace.Path);
        var run = new ReplayRun([server.Grpc.Authority], lookupsPerCollection: 200);

        var report = await run.RunAsync(calls, CancellationToken.None);

        report.Breaches.Should().BeEmpty();
        report.PlayedCalls.Should().Be(calls.Length);
        report.UnavailableNodes.Should().BeEmpty();
    }
}
