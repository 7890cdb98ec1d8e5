using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class StartupAnnouncementTests
{
    [Fact]
    public async Task Start_OfAJoiningNode_DoesNotCountItAmongTheInitialMembers()
    {
        var log = new RecordingLogger<StartupAnnouncement>();

        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System),
            TimeProvider.System,
            mapPeerEndpoints: null,
            options => options with { NodeId = 4 },
            services => services.AddSingleton<ILogger<StartupAnnouncement>>(log));

        log.Lines.Should().ContainSingle().Which.Message.Should().Contain("node 4 in cluster 1");
    }
}
