using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>Runs before a creation, and gives the state machine what it needs to choose unused shard ids.</summary>
internal sealed class ShardIdGuard(
    IReplicationHost replication,
    DeadlineTokens deadlines,
    PlacementDriverOptions options,
    TimeProvider time,
    BackupSchedule? backups = null)
{
    // A backup volume that hangs must not stop creations for good.
    private static readonly TimeSpan MaxReviewTime = TimeSpan.FromSeconds(30);

    private readonly Lazy<Task> reviewTimeout = new(() => Task.Delay(MaxReviewTime, time));

    /// <summary>Returns the command to propose.</summary>
    public async ValueTask<CreateCollection> PrepareAsync(CreateCollection creation, ServerCallContext call)
    {
        await WaitForReviewOfBackupsAsync(call);
        var hasHadShard = LostShards.Of(replication.Current).HasHadShard;
        return hasHadShard ? creation : creation with { FirstShardId = options.FirstShardId };
    }

    // After a reset to older data, a gateway may ask before this node has looked at its backups. A review ends without
    // a result if the leader is lost meanwhile, so it is repeated.
    private async ValueTask WaitForReviewOfBackupsAsync(ServerCallContext call)
    {
        while (backups is { IsReviewPending: true })
        {
            // The read fails the call if there is no leader.
            _ = await ReadAsync(call);
            if (reviewTimeout.Value.IsCompleted)
            {
                return;
            }

            await Task.WhenAny(backups.ReviewOnceAsync(), reviewTimeout.Value).WaitAsync(deadlines.GetToken(call));
        }
    }

    private ValueTask<PlacementSnapshot> ReadAsync(ServerCallContext call) =>
        replication.ReadAsync(CallDeadline.Of(call), deadlines.GetToken(call));
}
