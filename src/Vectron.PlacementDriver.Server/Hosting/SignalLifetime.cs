using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Ends the program on signals: the first SIGTERM, SIGINT or SIGQUIT starts a graceful stop. A second signal ends the
/// process at once, with exit code <see cref="ServerExitCode.Interrupted"/>.
/// </summary>
internal sealed partial class SignalLifetime(IHostApplicationLifetime lifetime, LogQueue logQueue, ILogger<SignalLifetime> logger)
    : IHostLifetime, IDisposable
{
    private readonly List<PosixSignalRegistration> registrations = [];
    private int signalCount;

    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        PosixSignal[] stopSignals = [PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGQUIT];
        registrations.AddRange(stopSignals.Select(signal => PosixSignalRegistration.Create(signal, OnSignal)));
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => registrations.ForEach(registration => registration.Dispose());

    private void OnSignal(PosixSignalContext context)
    {
        context.Cancel = true;
        var isFirstSignal = Interlocked.Increment(ref signalCount) == 1;
        if (isFirstSignal)
        {
            Log.Stopping(logger, context.Signal);
            lifetime.StopApplication();
        }
        else
        {
            Log.Interrupted(logger, context.Signal);

            // Disposing of the queue writes the waiting log lines.
            logQueue.Dispose();
            Environment.Exit((int)ServerExitCode.Interrupted);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3020, LogLevel.Information, "{Signal}: stopping gracefully; a second signal stops the node at once")]
        public static partial void Stopping(ILogger logger, PosixSignal signal);

        [LoggerMessage(3021, LogLevel.Warning, "{Signal} again: stopping at once")]
        public static partial void Interrupted(ILogger logger, PosixSignal signal);
    }
}
