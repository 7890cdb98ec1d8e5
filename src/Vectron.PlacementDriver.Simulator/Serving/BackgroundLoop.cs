namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>
/// Repeats an action until disposed. Disposing waits for the action to finish and rethrows its exception, if any.
/// </summary>
public sealed class BackgroundLoop : IAsyncDisposable
{
    private readonly CancellationTokenSource stopSource = new();
    private readonly Task running;
    private int rounds;

    /// <summary>Starts the loop. The first round runs after one pause.</summary>
    internal BackgroundLoop(TimeSpan pause, Func<CancellationToken, Task> round) => running = RunAsync(pause, round, stopSource.Token);

    /// <summary>The number of completed rounds.</summary>
    public int Rounds => Volatile.Read(ref rounds);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!stopSource.IsCancellationRequested)
        {
            await stopSource.CancelAsync();
            await running;
            stopSource.Dispose();
        }
    }

    private async Task RunAsync(TimeSpan pause, Func<CancellationToken, Task> round, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(pause, cancellationToken);
                await round(cancellationToken);
                Interlocked.Increment(ref rounds);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }
}
