using Microsoft.Extensions.Hosting;
using Vectron.PlacementDriver.Client.Workers;

namespace Vectron.PlacementDriver.Client.Hosting;

/// <summary>Runs a <see cref="PlacementWorker"/> for the lifetime of the application.</summary>
internal sealed class PlacementWorkerService(PlacementWorker worker) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => worker.RunAsync(stoppingToken);
}
