namespace Vectron.PlacementDriver.Testing;

/// <summary>Polls for a condition in real time.</summary>
public static class Eventually
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>Waits until the condition is true.</summary>
    /// <exception cref="TimeoutException">The condition did not become true within 30 s.</exception>
    public static async Task TrueAsync(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(TimeLimit);
        while (!condition())
        {
            if (timeout.IsCancellationRequested)
            {
                throw new TimeoutException($"condition not met within {TimeLimit.TotalSeconds} s");
            }

            await Task.Delay(PollInterval, CancellationToken.None).ConfigureAwait(false);
        }
    }
}
