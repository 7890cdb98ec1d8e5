namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>Recognizes empty nodes that get heartbeats from the workers of an earlier cluster.</summary>
public static class LostState
{
    internal const string Problem = "the running workers belong to a state that these nodes lack";
    internal const string Advice = "keep the workers running, and run 'vectron-pd restore FILE' with the newest backup";

    /// <summary>Says why the cluster is frozen; empty if it is not.</summary>
    public static string DescribeFreeze(PlacementSnapshot state) =>
        IsCauseOfFreeze(state) ? $"{Problem}; {Advice}" : state.Freeze?.Reason ?? "";

    internal static bool IsEvident(PlacementSnapshot state)
    {
        // A heartbeat of an unknown worker freezes a new cluster. Once the feature level has been raised, it reserves
        // the worker's id instead.
        var hasSeenUnknownWorker = state.Freeze?.SeenWorkerId > 0 || state.ReservedWorkerIds is not null;
        var hasNeverRegisteredWorker = state.NextWorkerId == 1;
        return hasNeverRegisteredWorker && hasSeenUnknownWorker;
    }

    internal static bool IsCauseOfFreeze(PlacementSnapshot state) =>
        state is { Freeze: not null, IncomingBackup: null } && IsEvident(state);
}
