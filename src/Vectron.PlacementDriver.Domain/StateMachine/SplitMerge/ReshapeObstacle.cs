using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.SplitMerge;

/// <summary>Explains what a split or merge is waiting for.</summary>
public static class ReshapeObstacle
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

            if (state.FindShard(id) is not { LeaderId: not 0 } successor)
            {
                return MessageCode.SuccessorUnled.With(id); // The successor has no leader yet.
            }

            // The successor has yet to catch up with its origins (Copying), or to receive all their data (Sealing).
            var obstacle = reshape.Phase == ReshapePhase.Copying ? MessageCode.SuccessorNotFollowing : MessageCode.SuccessorIncomplete;
            return obstacle.With(id, successor.LeaderId, DescribeOrigins(reshape));
        }

        // All successors are ready, so the only thing left to wait for is the next heartbeat.
        return MessageCode.NextHeartbeat.With();
    }

    private static CodedMessage DescribeOrigins(ShardReshape reshape) => reshape.Origins.Length == 1
        ? MessageCode.OneShard.With(reshape.Origins[0])
        : MessageCode.TwoShards.With(reshape.Origins[0], reshape.Origins[1]);
}
