using System.Globalization;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Simulator.Cluster;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// Simulates an operator who restarts workers one at a time. For each worker the operator runs <c>worker maintenance ID
/// TIME --wait</c>, retrying if it fails, and restarts the process. While the process is still starting, the operator
/// runs <c>worker maintenance ID 0</c>, with <c>--wait</c> if the step says so, and moves on to the next worker.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="step">Specifies the workers and how long each one is down.</param>
/// <param name="sendUntilOk">Repeats a request until it succeeds, and then passes the result to the callback.</param>
/// <param name="getStartupTime">How long a worker takes to start.</param>
internal sealed class RollingRestart(
    SimulatedCluster cluster,
    ScenarioStep step,
    Action<IMessage, Action<DriverCallResult>> sendUntilOk,
    Func<WorkerProcess, TimeSpan> getStartupTime)
{
    private static readonly TimeSpan MaintenanceMargin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // The operator waits until the gateway's cached routes have expired, plus this margin. Routes that were sent just
    // before the maintenance began may reach the gateway a moment later.
    private static readonly TimeSpan RoutesInFlight = TimeSpan.FromSeconds(1);

    private readonly Queue<int> pendingWorkers = new(cluster.Scenario.SelectWorkers(step.Workers));

    /// <summary>Whether the last worker's maintenance has ended.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Continues with the next worker.</summary>
    public void RestartNextWorker()
    {
        if (!pendingWorkers.TryDequeue(out var number))
        {
            IsDone = true;
            return;
        }

        StartMaintenance(cluster.GetProcess(number));
    }

    private void StartMaintenance(WorkerProcess process)
    {
        var until = cluster.Timeline.GetUtcNow() + step.For + MaintenanceMargin;
        SetMaintenance(process, until.ToUnixTimeMilliseconds(), onAccepted: () => WaitForRoutesToExpire(process));
    }

    private void WaitForRoutesToExpire(WorkerProcess process) =>
        cluster.Timeline.Schedule(CachedRoutes.TimeToLive + RoutesInFlight, () => AskToStop(process));

    private void AskToStop(WorkerProcess process)
    {
        var request = new CanStopRequest { WorkerIds = { process.Id.ToString(CultureInfo.InvariantCulture) } };
        sendUntilOk(request, result =>
        {
            if (IsSafeToStop(result.Response))
            {
                Restart(process);
            }
            else
            {
                cluster.Log($"worker {process.Id} may not stop yet");
                StartMaintenance(process);
            }
        });
    }

    // Besides the driver's approval, no route may name the worker, and every shard must keep its quorum even if the
    // other workers in maintenance stop too.
    private static bool IsSafeToStop(IMessage? response) =>
        response is CanStopResponse { CanStop: true, ShardsRouted: 0, ShardsLosingQuorumWithMaintenance: 0 };

    private void Restart(WorkerProcess process)
    {
        cluster.Log($"worker {process.Id} restarts in maintenance");
        process.Kill();
        cluster.Timeline.Schedule(step.For, () =>
        {
            process.Start(getStartupTime(process));

            // An end time of 0 ends the maintenance.
            Action nextAction = step.Wait ? () => WaitUntilServing(process) : RestartNextWorker;
            SetMaintenance(process, untilUnixMs: 0, onAccepted: nextAction);
        });
    }

    private void WaitUntilServing(WorkerProcess process, ulong afterShardId = 0)
    {
        var request = new DescribeCopiesRequest
        {
            WorkerId = process.Id.ToString(CultureInfo.InvariantCulture),
            AfterShardId = afterShardId,
        };
        sendUntilOk(request, result =>
        {
            var page = (DescribeCopiesResponse)result.Response!;
            var copies = page.Shards.SelectMany(shard => shard.Copies).Where(copy => copy.WorkerId == process.Id);
            if (!copies.All(IsServing))
            {
                cluster.Timeline.Schedule(PollInterval, () => WaitUntilServing(process));
                return;
            }

            if (page.More)
            {
                WaitUntilServing(process, afterShardId: page.Shards[^1].ShardId);
                return;
            }

            cluster.Log($"worker {process.Id} serves again");
            RestartNextWorker();
        });
    }

    private static bool IsServing(CopyDescription copy) =>
        copy is { MayBeStopped: false, Obstacle: "", TakesPart: true };

    private void SetMaintenance(WorkerProcess process, long untilUnixMs, Action onAccepted)
    {
        var request = new SetMaintenanceRequest
        {
            WorkerId = process.Id.ToString(CultureInfo.InvariantCulture),
            UntilUnixMs = untilUnixMs,
        };
        sendUntilOk(request, _ => onAccepted());
    }
}
