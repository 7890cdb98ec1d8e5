using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Waits before a change, until the driver would no longer refuse it.</summary>
internal static class ObstacleWait
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns null once no obstacle is left, or the last obstacle when the time is up.</summary>
    public static async Task<string?> RunAsync(
        Func<CancellationToken, Task<string?>> findObstacle, TimeSpan limit, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        string? shown = null;
        while (await FindAsync(findObstacle, cancellationToken) is { } obstacle)
        {
            if (TimeProvider.System.GetElapsedTime(start) >= limit)
            {
                return obstacle;
            }

            if (obstacle != shown)
            {
                CommandOutput.WriteHint($"waiting: {obstacle}");
                shown = obstacle;
            }

            await Task.Delay(PollInterval, cancellationToken);
        }

        return null;
    }

    private static async Task<string?> FindAsync(
        Func<CancellationToken, Task<string?>> findObstacle, CancellationToken cancellationToken)
    {
        try
        {
            return await findObstacle(cancellationToken);
        }
        catch (PlacementDriverException failure) when (StatusReader.IsOutage(failure))
        {
            // The wait outlasts an election.
            return failure.Message;
        }
    }
}
