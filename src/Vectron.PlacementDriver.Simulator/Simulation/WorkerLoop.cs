using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// A simulated worker's process. It registers once and then sends heartbeats. If several heartbeats in a row are
/// refused, for example because the worker was removed, the process restarts, as it would under a supervisor.
/// </summary>
internal sealed class WorkerLoop(
    SimulatedWorker worker,
    DriverCalls calls,
    SimulationOptions options,
    RunCounters counters,
    ContractInspector inspector,
    CollectionInquiry collections,
    TimeProvider time)
{
    private const int MaxRefusedHeartbeats = 3;

    private static readonly TimeSpan RegisterPause = TimeSpan.FromSeconds(1);

    private bool isCounted;
    private int refusedHeartbeats;

    /// <summary>Runs until cancelled; the disk is kept.</summary>
    /// <param name="delay">How long the process takes to start, so that workers do not send heartbeats in sync.</param>
    /// <param name="cancellationToken">Kills the process.</param>
    public async Task RunAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(delay, time, cancellationToken);
            await RegisterAsync(cancellationToken);
            while (true)
            {
                var began = time.GetTimestamp();
                await SendHeartbeatAsync(cancellationToken);
                if (refusedHeartbeats >= MaxRefusedHeartbeats)
                {
                    refusedHeartbeats = 0;
                    worker.Stop();
                    await RegisterAsync(cancellationToken);
                }

                var wait = options.Beat - time.GetElapsedTime(began);
                await Task.Delay(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            worker.Stop();
        }
    }

    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var answer = await calls.CallAsync(
                "RegisterWorker",
                worker.Registration(time.GetUtcNow()),
                calls.Client.RegisterWorkerAsync,
                cancellationToken);
            if (answer is { Response: var response } && worker.Registered(response))
            {
                if (!isCounted)
                {
                    counters.CountRegistered();
                    isCounted = true;
                }

                return;
            }

            await Task.Delay(RegisterPause, time, cancellationToken);
        }
    }

    private async Task SendHeartbeatAsync(CancellationToken cancellationToken)
    {
        var heartbeat = worker.NextHeartbeat(time.GetUtcNow());
        var (response, _, latency) = await calls.TryAsync(
            "Heartbeat",
            heartbeat,
            calls.Client.HeartbeatAsync,
            cancellationToken,
            settle: answer => collections.SettleAsync(heartbeat, answer, cancellationToken));
        if (response is null)
        {
            // The next heartbeat reports everything again.
            return;
        }

        counters.CountHeartbeat(latency);
        refusedHeartbeats = response.Ok ? 0 : refusedHeartbeats + 1;
        worker.Obey(response);
        while (worker.Work(time.GetUtcNow()) is { } busyTime)
        {
            await Task.Delay(busyTime, time, cancellationToken);
        }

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
