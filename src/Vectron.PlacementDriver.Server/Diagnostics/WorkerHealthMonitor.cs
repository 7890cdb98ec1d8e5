using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Passes the state to a <see cref="WorkerHealthLog"/> once a second, on every node.</summary>
internal sealed class WorkerHealthMonitor(IReplicationHost replication, TimeProvider time, ILogger<WorkerHealthLog> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            using var timer = new PeriodicTimer(Period, time);
            var initialState = await CatchUpAsync(timer, stoppingToken);
            using var log = new WorkerHealthLog(initialState, time, logger);
            var guard = new FailureGuard("Logging the workers' health", time, logger);
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                guard.Run(() => log.Update(replication.Current));
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
    }

    // A linearizable read completes only after the Raft log has been replayed. The health log starts from the state
    // that this read returns, so old worker failures are not logged again.
    private async Task<PlacementSnapshot> CatchUpAsync(PeriodicTimer timer, CancellationToken stoppingToken)
    {
        while (true)
        {
            try
            {
                // Without a leader the read would block, which would delay a shutdown.
                var isServing = replication.Status.WaitingFor.Length == 0;
                if (isServing)
                {
                    return await replication.ReadAsync(deadline: DateTime.MaxValue, stoppingToken);
                }
            }
            catch (ReplicationException)
            {
                // The leader was lost again.
            }

            await timer.WaitForNextTickAsync(stoppingToken);
        }
    }
}
