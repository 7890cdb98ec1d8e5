using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Keeps the node running when it gets a signal that tells other servers to reload files or reopen logs. By default,
/// these signals end a process.
/// </summary>
internal sealed partial class IgnoredSignals : IDisposable
{
    // .NET has no names for the user signals, and their numbers depend on the system.
    private static readonly (string Name, PosixSignal Signal)[] Signals = OperatingSystem.IsLinux()
        ? [("SIGHUP", PosixSignal.SIGHUP), ("SIGUSR1", (PosixSignal)10), ("SIGUSR2", (PosixSignal)12)]
        : [("SIGHUP", PosixSignal.SIGHUP)];

    private readonly ImmutableArray<PosixSignalRegistration> registrations;

    /// <summary>Starts to ignore the signals.</summary>
    public IgnoredSignals() => registrations = [.. Signals.Select(entry => Register(entry.Signal, entry.Name))];

    /// <summary>Logs each ignored signal; null while the node is loading its state and has no logger yet.</summary>
    public ILogger? Logger { get; set; }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var registration in registrations)
        {
            registration.Dispose();
        }
    }

    private PosixSignalRegistration Register(PosixSignal signal, string name) =>
        PosixSignalRegistration.Create(signal, context => Ignore(context, name));

    private void Ignore(PosixSignalContext context, string name)
    {
        context.Cancel = true;
        if (Logger is { } logger)
        {
            Log.Ignored(logger, name);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3024, LogLevel.Warning,
            "{Signal} is ignored. Certificates and tokens are reloaded when their files change; other settings of the node need a restart")]
        public static partial void Ignored(ILogger logger, string signal);
    }
}
