using Vectron.PlacementDriver.Replication.Diagnostics;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Runs recurring work that only informs the operator. An exception in a background service would end the node, so it
/// is logged instead, at most once in five minutes.
/// </summary>
/// <param name="name">Names the work in the log, as the subject of a sentence.</param>
/// <param name="time">Spaces the warnings.</param>
/// <param name="logger">Receives the warnings.</param>
internal sealed partial class FailureGuard(string name, TimeProvider time, ILogger logger)
{
    private readonly LogThrottle throttle = new(TimeSpan.FromMinutes(5), time);

    /// <summary>Runs the work once, and returns whether it has succeeded.</summary>
    public bool Run(Action work)
    {
        try
        {
            work();
            return true;
        }
#pragma warning disable CA1031 // Work that only informs must not stop the node.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            if (throttle.TryReserveLine())
            {
                LogFailed(logger, failure, name);
            }

            return false;
        }
    }

    [LoggerMessage(3052, LogLevel.Warning, "{Work} failed, and the node runs on")]
    private static partial void LogFailed(ILogger logger, Exception exception, string work);
}
