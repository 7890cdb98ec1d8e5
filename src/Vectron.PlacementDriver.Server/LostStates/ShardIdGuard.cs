using Grpc.Core;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>Runs before a creation, and gives the state machine what it needs to choose unused shard ids.</summary>
internal sealed class ShardIdGuard(
    IReplicationHost replication,
    DeadlineTokens deadlines,
    PlacementDriverOptions options,
    BackupSchedule? backups = null)
{
    /// <summary>Returns the command to propose.</summary>
    public async ValueTask<CreateCollection> PrepareAsync(CreateCollection creation, ServerCallContext call)
    {
        // After a reset to older data, a gateway may ask before this node has looked at its backups.
        if (backups?.ReviewOnceAsync() is { IsCompleted: false } review)
        {
            await deadlines.WaitBrieflyAsync(review, call);
        }

        if (options.FirstShardId is null || LostState.HasHadShard(replication.Current))
        {
            return creation;
        }

        // This node may not have applied the raise of the feature level yet.
        var state = await replication.ReadAsync(CallDeadline.Of(call), deadlines.GetToken(call));
        return LostState.KeepsIdsDistinct(state) ? creation with { FirstShardId = options.FirstShardId } : creation;
    }
}
