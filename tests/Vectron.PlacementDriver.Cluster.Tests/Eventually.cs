using System.Diagnostics;
using System.Net.Sockets;
using Grpc.Core;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Waits for a condition in another process by polling.</summary>
internal static class Eventually
{
    /// <summary>Generous timeout for slow machines.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Polls until the condition is true. An unreachable node counts as false.</summary>
    public static async Task TrueAsync(Func<Task<bool>> condition, Func<string> getFailureMessage)
    {
        var stopwatch = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(PollInterval);
        while (!await IsConditionMetAsync(condition))
        {
            if (stopwatch.Elapsed > Limit)
            {
                throw new TimeoutException($"condition not met within {Limit.TotalSeconds:F0} s: {getFailureMessage()}");
            }

            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Polls until the result satisfies a condition, and returns that result.</summary>
    public static async Task<T> ResultAsync<T>(Func<Task<T>> query, Func<T, bool> isExpected)
    {
        var results = new List<T>();
        await TrueAsync(
            async () =>
            {
                results.Add(await query());
                return isExpected(results[^1]);
            },
            () => $"the first of {results.Count} results was {results.FirstOrDefault()}, and the last was {results.LastOrDefault()}");
        return results[^1];
    }

    private static async Task<bool> IsConditionMetAsync(Func<Task<bool>> condition)
    {
        try
        {
            return await condition();
        }
        catch (Exception unreachable) when (unreachable is HttpRequestException or RpcException or SocketException or TaskCanceledException)
        {
            return false;
        }
    }
}
