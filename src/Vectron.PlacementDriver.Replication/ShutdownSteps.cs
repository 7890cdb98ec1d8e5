using System.Runtime.ExceptionServices;

namespace Vectron.PlacementDriver.Replication;

/// <summary>Runs the steps of a shutdown, so that a failed step never skips the later ones.</summary>
internal static class ShutdownSteps
{
    /// <summary>Runs every step in order. Then throws the failure, or an aggregate if there were several.</summary>
    public static async Task RunAsync(params Func<Task>[] steps)
    {
        List<Exception> failures = [];
        foreach (var step in steps)
        {
            try
            {
                await step();
            }
            catch (Exception failure)
            {
                failures.Add(failure);
            }
        }

        if (failures.Count == 1)
        {
            ExceptionDispatchInfo.Throw(failures[0]);
        }

        if (failures.Count > 1)
        {
            throw new AggregateException(failures);
        }
    }
}
