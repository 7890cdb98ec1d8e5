using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>
/// Recognizes workers that have restarted in a frozen cluster. They get empty assignment lists, so they start no
/// shards, and another restart does not help.
/// </summary>
internal static class RestartedWorkers
{
    public const string Advice =
        "workers that have restarted run no shards until the freeze ends: "
        + "see docs/reference/disasters.md#all-workers-are-down";

    /// <summary>Whether any replica of the shard cannot start before the freeze ends.</summary>
    public static bool HoldReplica(PlacementSnapshot state, Shard shard) =>
        state.Freeze is { } freeze && state.GetReplicas(shard).Any(replica => IsWaiting(replica, freeze.SinceUnixMs));

    /// <summary>Whether such replicas cost the shard its majority, alone or with workers that are down.</summary>
    public static bool BlockMajority(PlacementSnapshot state, Shard shard) =>
        HoldReplica(state, shard)
        && !state.IsMajority(
            shard, replica => replica.Worker is not { IsDown: true } && !IsWaiting(replica, state.Freeze!.SinceUnixMs));

    private static bool IsWaiting(Replica replica, long frozenSinceUnixMs)
    {
        // What a backup says about a worker may be outdated.
        if (replica.Worker is not { IsServing: true } worker || worker.LastHeartbeatUnixMs < frozenSinceUnixMs)
        {
            return false;
        }

        // Basic workers do not list their running shards, so only their registration shows a restart.
        var hasRegisteredAgain = worker.RegisteredUnixMs > frozenSinceUnixMs;
        return replica.IsStopped || (hasRegisteredAgain && replica.LeaderView == 0);
    }
}
