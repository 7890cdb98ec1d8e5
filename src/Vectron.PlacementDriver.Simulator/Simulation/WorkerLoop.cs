using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// A simulated worker's process. It registers once and then sends heartbeats. Like the real worker, it keeps its shards
/// and does not register again when its heartbeats are refused.
/// </summary>
internal sealed class WorkerLoop(
    SimulatedWorker worker,
    CheckedDriverClient driver,
    SimulationOptions options,
    RunCounters counters,
    ContractInspector inspector,
    CollectionVerifier collectionVerifier,
    TimeProvider time)
{
    private static readonly TimeSpan RegisterRetryDelay = TimeSpan.FromSeconds(1);

    // The worker registers again after each restart, but counts as only one registered worker.
    private bool isRegistrationCounted;

    /// <summary>Runs the worker until cancelled. The data on its simulated disk is kept when it stops.</summary>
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
            while (true)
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

        // Changes to the worker's groups take time, and delay the next heartbeat until none is left.
        while (worker.ApplyPendingChanges(time.GetUtcNow()) is { } busyTime)
        {
            await Task.Delay(busyTime, time, cancellationToken);
        }

        ReportInvalidInstructions();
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
