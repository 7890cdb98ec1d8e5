namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>
/// Repeats an action until disposed. Disposing waits for the action to finish and throws if it had failed earlier.
/// </summary>
public sealed class BackgroundLoop : IAsyncDisposable
{
    private readonly CancellationTokenSource stopSource = new();
    private readonly Task loopTask;
    private int completedRounds;

    /// <summary>Starts the loop. The action first runs after one interval.</summary>
    internal BackgroundLoop(TimeSpan interval, Func<CancellationToken, Task> action) => loopTask = RunAsync(interval, action, stopSource.Token);

    /// <summary>The number of times that the action has completed.</summary>
    public int CompletedRounds => Volatile.Read(ref completedRounds);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!stopSource.IsCancellationRequested)
        {
            await stopSource.CancelAsync();
            await loopTask;
            stopSource.Dispose();
        }
    }

    private async Task RunAsync(TimeSpan interval, Func<CancellationToken, Task> action, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(interval, cancellationToken);
                await action(cancellationToken);
                Interlocked.Increment(ref completedRounds);
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }
}
