using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Grpc.Core;

namespace Vectron.PlacementDriver.Testing;

/// <summary>Waits for a condition by polling, in real time.</summary>
public static class Eventually
{
    /// <summary>Generous timeout for slow machines.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan LocalInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan RemoteInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Polls until a condition in this process is true.</summary>
    public static Task TrueAsync(
        Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string code = "") =>
        PollAsync(() => Task.FromResult(condition()), LocalInterval, () => code);

    /// <summary>Polls until a condition in another process is true. An unreachable node counts as false.</summary>
    public static Task TrueAsync(Func<Task<bool>> condition, Func<string> getFailureMessage) =>
        PollAsync(() => IsConditionMetAsync(condition), RemoteInterval, getFailureMessage);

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
            () => $"the first of {results.Count} results was {results.FirstOrDefault()}, "
                + $"and the last was {results.LastOrDefault()}");
        return results[^1];
    }

    private static async Task PollAsync(Func<Task<bool>> condition, TimeSpan interval, Func<string> getFailureMessage)
    {
        var stopwatch = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(interval);
        while (!await condition())
        {
            if (stopwatch.Elapsed > Limit)
            {
                throw new TimeoutException($"not true within {Limit.TotalSeconds:F0} s: {getFailureMessage()}");
            }

            await timer.WaitForNextTickAsync();
        }
    }

    private static async Task<bool> IsConditionMetAsync(Func<Task<bool>> condition)
    {
        try
        {
            return await condition();
        }
        catch (Exception unreachable)
            when (unreachable is HttpRequestException or RpcException or SocketException or TaskCanceledException)
        {
            return false;
        }
    }
}
