namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Recognizes that the driver has lost its state: no worker has ever registered with these nodes, yet workers send them
/// heartbeats.
/// </summary>
public static class LostState
{
    internal const string Problem = "the running workers belong to a state that these nodes lack";
    internal const string Advice = "keep the workers running, and run 'vectron-pd restore FILE' with the newest backup";

    /// <summary>Says why the cluster is frozen; empty if it is not.</summary>
    public static string DescribeFreeze(PlacementSnapshot state)
    {
        if (IsCauseOfFreeze(state))
        {
            return $"{Problem}; {Advice}";
        }

        return state.Freeze?.Reason ?? "";
    }

    internal static bool IsEvident(PlacementSnapshot state)
    {
        // Below FeatureLevels.ConfirmedFreezes, a heartbeat from an unknown worker freezes the cluster.
        var freezeNamesUnknownWorker = state.Freeze is { SeenWorkerId: > 0 };

        // From that level on, the driver reserves the unknown worker's id instead.
        var hasReservedUnknownId = state.ReservedWorkerIds is not null;

        var hasSeenUnknownWorker = freezeNamesUnknownWorker || hasReservedUnknownId;
        var hasNeverRegisteredWorker = state.NextWorkerId == 1;
        return hasNeverRegisteredWorker && hasSeenUnknownWorker;
    }

    // False while a backup is being received, because the restore that the advice asks for has already begun.
    internal static bool IsCauseOfFreeze(PlacementSnapshot state) =>
        state is { Freeze: not null, IncomingBackup: null } && IsEvident(state);
}
