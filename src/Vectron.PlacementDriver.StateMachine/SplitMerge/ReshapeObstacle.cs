using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>Explains what a split or merge is waiting for.</summary>
internal static class ReshapeObstacle
{
    /// <summary>Describes the next thing that must happen.</summary>
    public static CodedMessage Find(IPlacementState state, ShardReshape reshape)
    {
        foreach (var id in reshape.Successors)
        {
            if (reshape.Ready.Contains(id))
            {
                continue;
            }

            var leaderId = state.FindShard(id)?.LeaderId ?? 0;
            var hasLeader = leaderId != 0;
            if (!hasLeader)
            {
                return MessageCode.SuccessorUnled.With(id);
            }

            var origins = DescribeOrigins(reshape);
            return reshape.Phase == ReshapePhase.Copying
                ? MessageCode.SuccessorNotFollowing.With(id, leaderId, origins)
                : MessageCode.SuccessorIncomplete.With(id, leaderId, origins);
        }

        var obstacle = reshape.Phase == ReshapePhase.Sealing
            ? SealedCounts.FindMismatch(state, reshape)
            : SealReadiness.FindObstacle(state, reshape);
        return obstacle ?? MessageCode.NextHeartbeat.With();
    }

    private static CodedMessage DescribeOrigins(ShardReshape reshape) => reshape.Origins.Length == 1
        ? MessageCode.OneShard.With(reshape.Origins[0])
        : MessageCode.TwoShards.With(reshape.Origins[0], reshape.Origins[1]);
}
