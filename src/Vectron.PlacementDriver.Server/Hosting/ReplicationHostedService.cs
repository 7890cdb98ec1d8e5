using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Starts replication once the listeners are up, and transfers leadership before the listeners stop. Ends the process
/// if the log, the state machine or one of Raft's loops fails.
/// </summary>
internal sealed partial class ReplicationHostedService(
    ReplicationHost replication, PlacementDriverOptions options, IHostApplicationLifetime lifetime, LogQueue logQueue,
        ILogger<ReplicationHostedService> logger)
    : LifecycleService
{
    /// <inheritdoc/>
    public override async Task StartedAsync(CancellationToken cancellationToken)
    {
        await replication.StartAsync(cancellationToken);
        _ = ExitOnFailureAsync();
        LimitLeaderWaitWhenStopping();
    }

    /// <inheritdoc/>
    public override Task StoppingAsync(CancellationToken cancellationToken) => replication.StopAsync(cancellationToken);

    // Exits at once, not gracefully: a node that cannot write must not answer another call.
    private async Task ExitOnFailureAsync()
    {
        var failure = await replication.Failure;

        // This line stays if there is no memory to build another.
        var lastLine = LackOfMemory.FullHeapLine;
        try
        {
            lastLine = LackOfMemory.IsCauseOf(failure)
                ? LackOfMemory.LastLine
                : FatalExit.CreateLine($"the node has failed: {failure.Message}");
            Log.Broken(logger, failure);

            // Disposing of the queue writes the waiting log lines.
            logQueue.Dispose();
        }
        finally
        {
            FatalExit.Now(lastLine);
        }
    }

    // A node that was removed or cut off never finds a leader, so its calls could wait longer than CallDrain does.
    private void LimitLeaderWaitWhenStopping()
    {
        // CallDrain waits for half of the shutdown timeout, so a quarter lets the calls end in time.
        var maxWaitForLeader = options.ShutdownTimeout / 4;
        _ = lifetime.ApplicationStopping.Register(() => replication.BeginStop(maxWaitForLeader));
    }

    private static partial class Log
    {
        [LoggerMessage(3030, LogLevel.Critical, "The log, the state machine or a loop failed; the process is exiting")]
        public static partial void Broken(ILogger logger, Exception reason);
    }
}
