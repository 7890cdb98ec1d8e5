using System.Runtime.CompilerServices;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>Polls until a condition holds. The timeout is generous and only matters when a test fails.</summary>
internal static class Until
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    public static async Task True(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string conditionText = "")
    {
        using var limit = new CancellationTokenSource(Limit);
        using var timer = new PeriodicTimer(PollInterval);
        while (!condition())
        {
            try
            {
                _ = await timer.WaitForNextTickAsync(limit.Token);
            }
            catch (OperationCanceledException)
            {
                throw new TimeoutException($"condition not met within {Limit}: {conditionText}");
            }
        }
    }
}
