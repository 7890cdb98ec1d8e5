using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <content>
/// Restores a backup, which is uploaded in parts. Each part becomes a command in the log, and a final command assembles
/// the parts.
/// </content>
internal sealed partial class BackupService
{
    /// <inheritdoc/>
    public override async Task<BeginRestoreResponse> BeginRestore(BeginRestoreRequest request, ServerCallContext context)
    {
        var command = new RequestValidator().EnsureValid(new BeginRestore(request.Reason));
        var snapshot = await reader.ReadAsync(context);
        if (request.Version > snapshot.FeatureLevel)
        {
            var members = await replication.DescribeMembersAsync(context.CancellationToken);
            throw BackupFormat.RefuseNewer(request.Version, snapshot, members);
        }

        // More memory would not help a cluster that is not new.
        var obstacle = RestoreRule.FindObstacle(snapshot);
        if (obstacle is null)
        {
            await memory.CheckAnnouncedAsync("backup", request.Size, snapshot, context);
        }

        if (request.DryRun)
        {
            if (obstacle is not null)
            {
                throw RpcStatus.Rejected(CommandOutcome.Rejected(RejectionReason.FailedPrecondition, obstacle));
            }

            // A dry run begins no restore, so it has no id to return.
            var response = ToResponse(snapshot, restoreId: 0);
            response.NewestBackups.AddRange(await savedBackups.FindAsync(context));
            return response;
        }

        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        return ToResponse(committed.Snapshot, committed.Outcome.Id);
    }

    /// <inheritdoc/>
    public override async Task<AddRestorePartResponse> AddRestorePart(AddRestorePartRequest request, ServerCallContext context)
    {
        var command = new RequestValidator().EnsureValid(
            new AddRestorePart(request.RestoreId, request.Number, ImmutableArray.Create(request.Data.Span)));
        await memory.CheckPartAsync(command, replication.Current, context);
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new AddRestorePartResponse();
    }

    /// <inheritdoc/>
    public override async Task<FinishRestoreResponse> FinishRestore(FinishRestoreRequest request, ServerCallContext context)
    {
        var command = new RequestValidator().EnsureValid(new FinishRestore(request.RestoreId, request.Parts, request.Sha256));
        await memory.CheckUploadAsync(command, await reader.ReadAsync(context), context);
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        var state = committed.Snapshot;
        return new FinishRestoreResponse
        {
            Revision = state.Revision,
            Workers = state.Workers.Count,
            Collections = state.Collections.Count,
            Shards = state.Shards.Count,
            NextWorkerId = state.NextWorkerId,
            NextShardId = state.NextShardId,
            AssignmentsEpoch = state.AssignmentsEpoch,
        };
    }

    /// <inheritdoc/>
    public override async Task<AbandonRestoreResponse> AbandonRestore(AbandonRestoreRequest request, ServerCallContext context)
    {
        // The command carries the current number of parts, so that it is rejected if another part arrives first.
        var snapshot = await reader.ReadAsync(context);
        var partCount = snapshot.IncomingBackup?.Parts.Length ?? 0;
        var command = new RequestValidator().EnsureValid(new AbandonRestore(request.RestoreId, partCount, request.Reason));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new AbandonRestoreResponse();
    }

    private static BeginRestoreResponse ToResponse(PlacementSnapshot snapshot, ulong restoreId) => new()
    {
        RestoreId = restoreId,
        ClusterNumber = snapshot.Identity?.Number ?? 0,
        PoolMembers = snapshot.PoolMembers.Count,
        ClusterUid = snapshot.Identity?.Uid ?? "",

        // The maximum size of one part, and of all parts together.
        MostPartBytes = RestoreRule.MaxPartBytes,
        MostBytes = RestoreRule.MaxBytes,
    };
}
