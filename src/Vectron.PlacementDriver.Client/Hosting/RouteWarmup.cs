using Microsoft.Extensions.Hosting;
using Vectron.PlacementDriver.Client.Routes;

namespace Vectron.PlacementDriver.Client.Hosting;

/// <summary>Delays application startup until the route cache is filled.</summary>
internal sealed class RouteWarmup(RouteCache routes) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => routes.WaitUntilReadyAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
