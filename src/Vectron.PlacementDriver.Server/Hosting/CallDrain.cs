using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// The first step of a graceful stop: sends clients away and waits for the calls in flight. Replication keeps running
/// meanwhile, and the other nodes can still reach this node. This step takes at most half of the shutdown timeout. The
/// rest is for handing over leadership.
/// </summary>
internal sealed partial class CallDrain(
    ClientPort port, CallGate gate, PlacementDriverOptions options, TimeProvider time, ILogger<CallDrain> logger)
    : LifecycleService
{
    /// <inheritdoc/>
    /// <exception cref="TimeoutException">Calls were still in flight; the remaining shutdown steps run anyway.</exception>
    public override async Task StoppingAsync(CancellationToken cancellationToken)
    {
        Log.Draining(logger, gate.InFlightCount);
        var timeout = Task.Delay(options.ShutdownTimeout / 2, time, cancellationToken);

        // A gateway repeats a refused call only once, and at once. Its proxy picks another node if this port is closed.
        port.Close();
        var drained = gate.CloseAsync();
        if (await Task.WhenAny(timeout, drained) == timeout)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new TimeoutException($"half of -shutdown-timeout has passed; calls still in flight: {gate.InFlightCount}");
        }
    }

    /// <inheritdoc/>
    public override Task StoppedAsync(CancellationToken cancellationToken)
    {
        Log.Stopped(logger);
        return Task.CompletedTask;
    }

    private static partial class Log
    {
        [LoggerMessage(3010, LogLevel.Information, "Stopping: refusing new calls, waiting for the calls in flight ({InFlight})")]
        public static partial void Draining(ILogger logger, int inFlight);

        [LoggerMessage(3011, LogLevel.Information, "Stopped")]
        public static partial void Stopped(ILogger logger);
    }
}
