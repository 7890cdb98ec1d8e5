using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// A simulated worker's process. It registers once and then sends heartbeats. Like the real worker, it keeps its shards
/// and does not register again when its heartbeats are refused. But it ends for good once an operator has removed or
/// retired it, because that operator would stop a real worker, and cannot stop a simulated one.
/// </summary>
internal sealed class WorkerLoop(
    SimulatedWorker worker,
    CheckedDriverClient driver,
    SimulationOptions options,
    RunCounters counters,
    ContractInspector inspector,
    CollectionVerifier collectionVerifier,
    LostDiskVerifier lostDiskVerifier,
    TimeProvider time)
{
    private static readonly TimeSpan RegisterRetryDelay = TimeSpan.FromSeconds(1);

    // The worker registers again after each restart, but counts as only one registered worker.
    private bool isRegistrationCounted;

    /// <summary>Whether an operator has removed or retired the worker, so that it must not be started again.</summary>
    public bool IsDismissed { get; private set; }

    /// <summary>Runs the worker until it is cancelled or dismissed. A cancellation keeps its disk.</summary>
    /// <param name="startDelay">
    /// How long to wait before starting. Each worker gets a different delay, so that their heartbeats are not in sync.
    /// </param>
    /// <param name="cancellationToken">Kills the process.</param>
    public async Task RunAsync(TimeSpan startDelay, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(startDelay, time, cancellationToken);
            await RegisterAsync(cancellationToken);
            while (!IsDismissed)
            {
                var startTimestamp = time.GetTimestamp();
                await SendHeartbeatAsync(cancellationToken);
                await Task.Delay(GetRestOfInterval(startTimestamp), time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            worker.Stop();
        }
    }

    private TimeSpan GetRestOfInterval(long startTimestamp)
    {
        var rest = options.HeartbeatInterval - time.GetElapsedTime(startTimestamp);
        return rest > TimeSpan.Zero ? rest : TimeSpan.Zero;
    }

    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var result = await driver.CallAsync(
                "RegisterWorker",
                worker.CreateRegistrationRequest(time.GetUtcNow()),
                driver.Client.RegisterWorkerAsync,
                cancellationToken);
            var isRegistered = result is not null && worker.TryAcceptRegistration(result.Value.Response);
            if (isRegistered)
            {
                if (!isRegistrationCounted)
                {
                    counters.CountRegisteredWorker();
                    isRegistrationCounted = true;
                }

                return;
            }

            await Task.Delay(RegisterRetryDelay, time, cancellationToken);
        }
    }

    private async Task SendHeartbeatAsync(CancellationToken cancellationToken)
    {
        var heartbeat = worker.CreateHeartbeat(time.GetUtcNow());
        var (response, _, latency) = await driver.CallWithStatusAsync(
            "Heartbeat",
            heartbeat,
            driver.Client.HeartbeatAsync,
            cancellationToken,
            tryPrepareChecks: answer =>
                collectionVerifier.TryRefreshUnexpectedAsync(heartbeat, answer, cancellationToken));
        if (response is null)
        {
            // Ignore the failure: the next heartbeat reports the full state again.
            return;
        }

        counters.CountHeartbeat(latency);
        worker.ApplyHeartbeatResponse(response);
        if (HeartbeatRefusal.IsOnPurpose(response))
        {
            Dismiss(losesDisk: HeartbeatRefusal.IsForLostDisk(response));
            return;
        }

        await lostDiskVerifier.RecordLostDisksAsync(worker.FindLeavingMembers(), cancellationToken);

        // Changes to the worker's groups take time, and delay the next heartbeat until none is left.
        while (worker.ApplyPendingChanges(time.GetUtcNow()) is { } busyTime)
        {
            await Task.Delay(busyTime, time, cancellationToken);
        }

        ReportInvalidInstructions();
    }

    private void Dismiss(bool losesDisk)
    {
        IsDismissed = true;
        worker.Stop();
        if (losesDisk)
        {
            worker.LoseDisk();
        }
    }

    private void ReportInvalidInstructions()
    {
        foreach (var problem in worker.DrainProblems())
        {
            inspector.Report(new ContractBreach(
                "worker-orders",
                "The driver never tells a worker to delete needed data or to bootstrap an invalid group.",
                problem,
                worker.Profile.RaftAddress));
        }
    }
}
