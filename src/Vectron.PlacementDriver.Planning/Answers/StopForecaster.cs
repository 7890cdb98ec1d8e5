using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Checks whether workers can be stopped safely now. The result depends only on the snapshot.</summary>
public static class StopForecaster
{
    /// <summary>Forecasts what stopping the workers would do to their shards.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="workerIds">The ids of the workers to stop. They must exist in the state.</param>
    /// <param name="cancellationToken">Stops the forecast.</param>
    /// <returns>The forecast. The cost of computing it grows with the number of shards on these workers.</returns>
    public static StopForecast Forecast(
        PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds, CancellationToken cancellationToken = default)
    {
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false) { ExcludedWorkerIds = workerIds };
        var workersById = workerIds.Select(id => KeyValuePair.Create(id, snapshot.Workers[id]));
        var stopping = new IdDictionary<Worker>().SetItems(workersById);
        var tally = new StopTally(snapshot, context, stopping);

        // The shards are scanned only once, because stopping a whole zone may affect every shard of the cluster.
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. stopping.Values]))
        {
            cancellationToken.ThrowIfCancellationRequested();
            tally.Add(shard);
        }

        var forecast = tally.ToForecast(workerIds);
        return forecast with { Sentences = StopForecastDescriber.Describe(snapshot, forecast, context.Eligible) };
    }
}
