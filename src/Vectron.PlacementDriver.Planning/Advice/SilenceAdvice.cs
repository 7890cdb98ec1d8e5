using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>What all findings about silent workers share.</summary>
internal static class SilenceAdvice
{
    /// <summary>Why a restart can do harm.</summary>
    public const string RestartRisk = "a worker that reaches no driver exits at its start";

    /// <summary>Why a worker that runs and reaches the driver may be silent.</summary>
    public const string Overload =
        "a worker that starts or stops many shards sends no heartbeat for up to two minutes";

    /// <summary>The advice for shards whose silent members still work.</summary>
    public const string Reconnect = "reconnect the silent workers to the driver, and restart none that runs";

    // The shards of two collections of the default size.
    private const int ManyShards = 32;

    /// <summary>Whether a worker's last heartbeat points to an overload as the cause of its silence.</summary>
    public static bool HadManyShardsToStart(Worker worker) => worker.StoppedShardCount >= ManyShards;
}
