using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Says what a rollback does with the copy that its move has added.</summary>
public static class RollBackOutlook
{
    /// <summary>Describes that in a sentence or two, without the final stop.</summary>
    public static string Describe(PlacementSnapshot state, ulong shardId, ulong workerId)
    {
        if (state.FindShard(shardId) is not { } shard)
        {
            return "The shard has since been deleted";
        }

        if (!RemovalTable.Decide(state.GetReplica(shard, workerId), Replacement.None).AllowsRemoval())
        {
            return $"Its new copy stays for now: {state.CopyRules.ExplainWhyKept(state, shard, workerId)}";
        }

        return shard.HasOwnNodeId(workerId)
            ? "Its new copy will be deleted"
            : "Once removed, it can never hold that shard again without the capability 'rejoin' (change 16)";
    }
}
