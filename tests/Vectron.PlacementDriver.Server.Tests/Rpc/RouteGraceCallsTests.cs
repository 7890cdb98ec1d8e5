using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Tests.Watching;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class RouteGraceCallsTests
{
    private const string Name = "route_grace_ms";

    [Fact]
    public async Task UnsetGrace_IsShownToReadersAndWatchersAsItApplies()
    {
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
        var cluster = new InMemoryReplicationHost(time);
        await using var server = await RunningServer.StartAsync(cluster, time);
        await Eventually.TrueAsync(() => cluster.Current.Identity is not null);
        var client = new ClusterService.ClusterServiceClient(server.Channel);
        await using var watch = new WatchStream(server.Grpc, new WatchRequest());

        (await ReadWatchedAsync(watch)).Should().Be(32_000);
        (await ReadAsync(client)).Should().Be((32_000, 32_000));
        var update = await client.UpdateSettingsAsync(new() { Values = { [Name] = 2_000 } });
        update.Warnings.Should().ContainMatch("*30 s*");
        (await ReadAsync(client)).Should().Be((2_000, 32_000));
    }

    private static async Task<(long Value, long Default)> ReadAsync(ClusterService.ClusterServiceClient client)
    {
        var setting = (await client.GetSettingsAsync(new())).Settings.Single(each => each.Name == Name);
        return (setting.Value, setting.DefaultValue);
    }

    private static async Task<long> ReadWatchedAsync(WatchStream watch)
    {
        while (true)
        {
            var message = await watch.ReadNextAsync();
            if (message.State is { Settings.Count: > 0 } view)
            {
                return view.Settings[Name];
            }
        }
    }
}
