using System.Diagnostics;
using System.Net.Sockets;
using Grpc.Core;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Polls other processes until a condition holds.</summary>
internal static class Eventually
{
    /// <summary>Generous timeout for slow machines.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Polls until the condition is true. An unreachable node counts as false.</summary>
    public static async Task TrueAsync(Func<Task<bool>> condition, Func<string> because)
    {
        var watch = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(PollInterval);
        while (!await HoldsAsync(condition))
        {
            if (watch.Elapsed > Limit)
            {
                throw new TimeoutException($"condition not met within {Limit.TotalSeconds:F0} s: {because()}");
            }

            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Polls until the result satisfies a condition, and returns that result.</summary>
    public static async Task<T> ResultAsync<T>(Func<Task<T>> query, Func<T, bool> isExpected)
    {
        var answers = new List<T>();
        await TrueAsync(
            async () =>
            {
                answers.Add(await query());
                return isExpected(answers[^1]);
            },
            () => $"the first of {answers.Count} answers was {answers.FirstOrDefault()}, and the last was {answers.LastOrDefault()}");
        return answers[^1];
    }

    private static async Task<bool> HoldsAsync(Func<Task<bool>> condition)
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
