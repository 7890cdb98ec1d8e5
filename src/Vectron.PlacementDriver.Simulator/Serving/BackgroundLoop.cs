namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>
/// Repeats an action until disposed. Disposing waits for the action to finish and rethrows its exception, if any.
/// </summary>
public sealed class BackgroundLoop : IAsyncDisposable
{
    private readonly CancellationTokenSource end = new();
    private readonly Task running;
    private int rounds;

    /// <summary>Starts the loop. The first round runs after one pause.</summary>
    internal BackgroundLoop(TimeSpan pause, Func<CancellationToken, Task> round) => running = RunAsync(pause, round, end.Token);

    /// <summary>The number of completed rounds.</summary>
    public int Rounds => Volatile.Read(ref rounds);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!end.IsCancellationRequested)
        {
            await end.CancelAsync();
            await running;
            end.Dispose();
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
