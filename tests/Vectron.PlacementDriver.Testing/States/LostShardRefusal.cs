using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Testing.States;

internal static class LostShardRefusal
{
    /// <summary>The refusal of a heartbeat that names a shard of a lost state; null if it names none.</summary>
    public static string? ExplainLostShard(this TestCluster cluster, RecordHeartbeat heartbeat)
    {
        var delivery = ListDelivery.Decide(cluster.Current, heartbeat);
        return delivery.Obstacle == ListObstacle.LostShard ? delivery.ExplainRefusal(heartbeat.WorkerId) : null;
    }
}
