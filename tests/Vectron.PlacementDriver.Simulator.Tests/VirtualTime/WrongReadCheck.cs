using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Judges the reads that miss a write, in a scenario that damages copies. Such a read fails the run unless the driver
/// could not have routed it better.
/// </summary>
internal static class WrongReadCheck
{
    /// <summary>Checks the run from now on, and records the exemptions that it needs.</summary>
    public static void Attach(VirtualScenario run) => run.Cluster.Gateway.ExcusesWrongRead = (shardId, workerId, key) =>
    {
        if (FindExemption(run, shardId, workerId, key) is not { } exemption)
        {
            return false;
        }

        run.Exemptions.Add(exemption);
        return true;
    };

    private static Exemption? FindExemption(VirtualScenario run, ulong shardId, ulong workerId, ulong key)
    {
        var state = run.Driver.Current;
        var shard = state.Shards[shardId];
        if (ShardRouter.GetRoute(state, shard).Targets.All(worker => worker.Id != workerId))
        {
            return Exemption.ReadByCachedRoute;
        }

        var truth = run.GetTruth(shardId);
        var isCredible = state.GetReplica(shard, workerId).IsCredible;
        if (isCredible && !run.SeenLosses.Contains(truth.GetLoss(workerId, key)))
        {
            return Exemption.ReadOfUnnoticedLoss;
        }

        if (!shard.Replicas.Any(IsBetterChoice))
        {
            return isCredible ? Exemption.ReadAfterTiedVote : Exemption.ReadWithoutCompleteCopy;
        }

        var isKnownHolder = shard.Scrub?.Differences?.Any(difference => difference.HolderId == workerId) == true;
        if (!isKnownHolder)
        {
            return null;
        }

        if (!truth.Exists(key))
        {
            return Exemption.ReadOfMissedDelete;
        }

        return isCredible ? Exemption.ReadAfterTiedVote : null;

        bool IsBetterChoice(ulong id) => state.GetReplica(shard, id) is { IsCredible: true, TakesPart: true }
            && run.Cluster.Groups.ReadVectorExists(shardId, id, key) == true;
    }
}
