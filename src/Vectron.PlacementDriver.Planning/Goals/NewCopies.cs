using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Finds the replicas that have joined a shard, but are not known to hold its vectors.</summary>
internal static class NewCopies
{
    /// <summary>Whether a shard has such a replica.</summary>
    public static bool HasUnproven(PlacementSnapshot state, Shard shard) =>
        state.GetReplicas(shard).Any(IsUnprovenNewcomer);

    /// <summary>Says why only an operator can complete a shard's new copies; null if the driver still may.</summary>
    public static string? FindObstacle(PlacementSnapshot state, Shard shard)
    {
        var replicas = state.GetReplicas(shard).ToArray();
        var newcomers = Array.FindAll(replicas, IsUnprovenNewcomer);
        if (newcomers.Length == 0 || replicas.Any(replica => !replica.TakesPart))
        {
            return null;
        }

        // With full snapshots, a copy fills by itself, and is proven by comparison with a proven one.
        var mayBeProven = replicas.All(replica => replica is { Worker.HasFullSnapshots: true })
            && replicas.Any(IsProven)
            && newcomers.Any(replica => !replica.IsMarked);
        return mayBeProven
            ? null
            : $"The new copy on worker {newcomers[0].WorkerId} may be empty. "
                + "Run 'vectron-pd doctor' to see how to check it.";
    }

    private static bool IsUnprovenNewcomer(Replica replica) =>
        ShardContents.HasJoinedUnproven(replica) && !IsProven(replica);

    private static bool IsProven(Replica replica) =>
        replica.Worker is { } worker
        && WorkerCopies.IsCredibleIgnoringTrustSetting(replica.State, replica.Shard, worker);
}
