using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// Simulates an operator who restarts workers one at a time. For each worker the operator runs <c>worker maintenance ID
/// TIME --wait</c>, retrying if it fails, and restarts the process. While the process is still starting, the operator
/// runs <c>worker maintenance ID 0</c> and moves on to the next worker.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="step">Specifies the workers and how long each one is down.</param>
/// <param name="ask">Sends a request, and retries until the callback accepts the answer.</param>
/// <param name="startTime">How long a worker takes to start.</param>
internal sealed class RollingRestart(
    SimulatedCluster cluster, ScenarioStep step, Action<IMessage, Func<DriverAnswer, bool>> ask, Func<WorkerProcess, TimeSpan> startTime)
{
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(10);

    private readonly Queue<int> waiting = new(cluster.Scenario.Select(step.Workers));

    /// <summary>Whether the last worker's maintenance has ended.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Continues with the next worker.</summary>
    public void Next()
    {
        IsDone = !waiting.TryDequeue(out var number);
        if (!IsDone)
        {
            StartMaintenance(cluster.Process(number));
        }
    }

    private void StartMaintenance(WorkerProcess process) => SetMaintenance(
        process,
        (cluster.Timeline.GetUtcNow() + step.For + Margin).ToUnixTimeMilliseconds(),
        () => cluster.Timeline.After(CachedRoutes.Kept, () => CheckRoutes(process, [.. cluster.Collections])));

    private void CheckRoutes(WorkerProcess process, string[] collections)
    {
        if (collections.Length == 0)
        {
            Restart(process);
            return;
        }

        ask(new GetCollectionStatusRequest { Name = collections[0] }, answer =>
        {
            var address = process.Worker.Profile.GrpcAddress;
            if (answer.Response is GetCollectionStatusResponse status
                && status.Shards.Any(shard => shard.LeaderGrpcAddress == address || shard.ReplicaGrpcAddresses.Contains(address)))
            {
                cluster.Log($"worker {process.Id} is still in a route of '{status.Name}'");
                StartMaintenance(process);
            }
            else if (answer.Status is StatusCode.OK or StatusCode.NotFound)
            {
                CheckRoutes(process, collections[1..]);
            }

            return answer.Status is StatusCode.OK or StatusCode.NotFound;
        });
    }

    private void Restart(WorkerProcess process)
    {
        cluster.Log($"worker {process.Id} restarts in maintenance");
        process.Kill();
        cluster.Timeline.After(step.For, () =>
        {
            process.Start(startTime(process));
            SetMaintenance(process, 0, Next);
        });
    }

    private void SetMaintenance(WorkerProcess process, long untilUnixMs, Action onAccepted) => ask(
        new SetMaintenanceRequest { WorkerId = process.Id.ToString(CultureInfo.InvariantCulture), UntilUnixMs = untilUnixMs },
        answer =>
        {
            if (answer.Status == StatusCode.OK)
            {
                onAccepted();
            }

            return answer.Status == StatusCode.OK;
        });
}
