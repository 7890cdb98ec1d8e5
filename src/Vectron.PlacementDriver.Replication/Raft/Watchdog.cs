using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Detects a failed log or state machine, so that the process can exit. DotNext would keep such a node running, even as
/// the leader, although it can do no work.
/// </summary>
internal sealed class Watchdog(RaftEngine engine, INodeLog log, TimeProvider time, ulong nodeId, ILogger logger)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<Exception> failureSource = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the error if the node fails. Otherwise it never completes.</summary>
    public Task<Exception> Failure => failureSource.Task;

    /// <summary>Monitors the node until it stops or fails.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(MonitorLogAsync(cancellationToken), MonitorRoleAndFreeSpaceAsync(cancellationToken));

    /// <summary>Marks the node as failed, even if it is stopping. Only the first failure counts.</summary>
    public void Report(Exception failure)
    {
        if (failureSource.TrySetResult(failure))
        {
            ConsensusLog.Broken(logger, failure, nodeId);
        }
    }

    /// <summary>
    /// Reports a disk error that occurred while the node was stopping. Call this after the log is closed. Other errors
    /// are ignored, because closing the log may itself have caused them.
    /// </summary>
    public async Task CheckClosedLogAsync()
    {
        var hasLogFailed = log.Failed.IsCompletedSuccessfully;
        if (!hasLogFailed)
        {
            return;
        }

        var failure = await log.Failed;
        if (failure is IOException or UnauthorizedAccessException)
        {
            Report(failure);
        }
    }

    // Report a failure at once, so that this node does not remain the leader.
    private async Task MonitorLogAsync(CancellationToken cancellationToken)
    {
        var failure = await log.Failed.WaitAsync(cancellationToken);
        ReportUnlessStopping(failure, cancellationToken);
    }

    private async Task MonitorRoleAndFreeSpaceAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                // This read throws if DotNext has failed to persist a role change. There is no other symptom.
                _ = engine.LeadershipToken;

                // A full disk also makes appends fail, but their callers cannot tell that failure from a bug or a
                // transient error. So check the free space directly.
                log.ThrowIfDiskFull();
            }
        }
        catch (Exception e)
        {
            ReportUnlessStopping(e, cancellationToken);
        }
    }

    private void ReportUnlessStopping(Exception failure, CancellationToken stoppingToken)
    {
        if (!stoppingToken.IsCancellationRequested)
        {
            Report(failure);
        }
    }
}
