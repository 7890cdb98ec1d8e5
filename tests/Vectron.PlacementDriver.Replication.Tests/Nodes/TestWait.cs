using System.Runtime.CompilerServices;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>Polls until a condition holds. The timeout is generous and only matters when a test fails.</summary>
internal static class TestWait
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    public static async Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string conditionText = "")
    {
        using var timeoutSource = new CancellationTokenSource(Timeout);
        using var timer = new PeriodicTimer(PollInterval);
        while (!condition())
        {
            try
            {
                _ = await timer.WaitForNextTickAsync(timeoutSource.Token);
            }
            catch (OperationCanceledException)
            {
                throw new TimeoutException($"condition not met within {Timeout}: {conditionText}");
            }
        }
    }
}
