using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <content>Prepares the cluster for the steps: starts the workers, then creates and fills the collections.</content>
internal sealed partial class ScenarioRun
{
    private static readonly TimeSpan StartupRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(10);

    // The workers that are started when the run begins.
    private IEnumerable<WorkerProcess> InitialWorkers =>
        Cluster.Processes.Where(process => process.Number <= scenario.Workers || process.Worker.Profile.IsSearchOnly);

    private void Begin()
    {
        Cluster.Log(string.Create(CultureInfo.InvariantCulture, $"workers to start: {scenario.Workers}"));
        var workerCount = scenario.Workers + scenario.SearchOnly;
        foreach (var process in InitialWorkers)
        {
            // Stagger the starts over one heartbeat interval, so that the heartbeats are not in sync.
            process.Start(scenario.HeartbeatInterval * process.Number / workerCount);
        }

        WaitForWorkers();
    }

    private void WaitForWorkers()
    {
        if (InitialWorkers.Any(process => process.HeartbeatCount == 0))
        {
            RetryStartup(WaitForWorkers);
            return;
        }

        foreach (var collection in scenario.InitialCollections)
        {
            stepPlayer.CreateCollection(collection);
        }

        WaitForCollections();
    }

    private void WaitForCollections()
    {
        // The steps may begin before the replicas are balanced, so this check allows any spread.
        var readyState = scenario.End with { Spread = int.MaxValue };
        clusterCheck.Run(readyState, result =>
        {
            var areAllCreated = Cluster.Collections.Count >= scenario.Collections;
            var wouldMissWrites = scenario is { Collections: > 0, Vectors: > 0 }
                && InitialWorkers.Any(each => each.Worker.AwaitsCopySource);
            if (areAllCreated && result.Problems.IsEmpty && !wouldMissWrites)
            {
                Cluster.Groups.BatchSize = scenario.BatchSize;
                FillCollectionsThenPlay(new Queue<string>(Cluster.Collections), result);
            }
            else
            {
                RetryStartup(WaitForCollections, result);
            }
        });
    }

    // Writes the initial vectors to one collection after the other.
    private void FillCollectionsThenPlay(Queue<string> remaining, ClusterCheckResult readyResult)
    {
        if (remaining.Count == 0 || scenario.Vectors == 0)
        {
            // Only the initial vectors are batched. Each later write gets its own log entry.
            Cluster.Groups.BatchSize = 1;
            PlaySteps(readyResult);
            return;
        }

        var isLarge = remaining.Count == scenario.Collections && scenario.FirstVectors > 0;
        var vectors = isLarge ? scenario.FirstVectors : scenario.Vectors;
        Cluster.Gateway.Fill(remaining.Dequeue(), vectors, () => FillCollectionsThenPlay(remaining, readyResult));
    }

    private void RetryStartup(Action retry, ClusterCheckResult? result = null)
    {
        if (timeline.Elapsed > StartupTimeout)
        {
            var problems = result?.Problems ?? [];
            Finish([.. problems, "the initial workers and collections never became ready"], result);
        }
        else if (!IsFinished)
        {
            timeline.Schedule(StartupRetryDelay, retry);
        }
    }
}
