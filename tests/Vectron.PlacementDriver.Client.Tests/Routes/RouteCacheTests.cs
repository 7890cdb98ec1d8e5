using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests.Routes;

public sealed class RouteCacheTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task WaitForRevision_WhenTheDriverRefusesTheWatch_Throws()
    {
        // The fake node does not implement the watch service.
        await using var node = await FakeDriverNode.StartAsync(request => request);
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [node.Address] });
        await using var cache = new RouteCache(client);

        await FluentActions.Awaiting(() => cache.WaitForRevisionAsync(1).WaitAsync(TestTimeout)).Should().ThrowAsync<PlacementDriverException>();
    }

    [Fact]
    public async Task WaitForRevision_WhenTheCacheIsDisposed_IsCancelled()
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [FakeDriverNode.GetUnusedAddress()] });
        var cache = new RouteCache(client);
        var wait = cache.WaitForRevisionAsync(1);

        await cache.DisposeAsync();

        await FluentActions.Awaiting(() => wait.WaitAsync(TestTimeout)).Should().ThrowAsync<OperationCanceledException>();
    }
}
