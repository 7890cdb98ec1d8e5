namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Throws during shutdown if a background loop has failed earlier, so that the process exits with an error. The .NET
/// host stops the node after such a failure, but reports success. A supervisor would then not restart the node.
/// </summary>
internal sealed class FailedLoopCheck(IServiceProvider services) : LifecycleService
{
    /// <inheritdoc/>
    public override Task StoppingAsync(CancellationToken cancellationToken)
    {
        var loops = services.GetServices<IHostedService>().OfType<BackgroundService>();
        var failed = loops.FirstOrDefault(loop => loop.ExecuteTask is { IsFaulted: true });
        if (failed is null)
        {
            return Task.CompletedTask;
        }

        return Task.FromException(new InvalidOperationException(
            $"{failed.GetType().Name} failed before the node was stopped", failed.ExecuteTask!.Exception));
    }
}
