using Microsoft.Extensions.Hosting;

namespace Vectron.PlacementDriver.Testing;

/// <summary>A host lifetime that does not handle the test process's signals.</summary>
internal sealed class NoOpHostLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
