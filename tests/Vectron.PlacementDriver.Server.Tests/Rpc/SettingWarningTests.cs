using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class SettingWarningTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RiskySetting_IsAnsweredWithAWarning(bool isDryRun)
    {
        var time = TimeProvider.System;
        await using var server = await RunningServer.StartAsync(new InMemoryReplicationHost(time), time);

        var response = await new ClusterService.ClusterServiceClient(server.Channel).UpdateSettingsAsync(
            new() { Values = { ["replication_factor"] = 1 }, DryRun = isDryRun });

        response.RisksChecked.Should().BeTrue();
        response.Warnings.Should().ContainSingle().Which.Should().Match("replication_factor: *only one copy*");
    }
}
