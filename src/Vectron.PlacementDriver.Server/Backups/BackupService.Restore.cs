using System.Collections.Immutable;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Backups;

/// <content>Restores a backup: each part becomes a command in the log, and the last command assembles the parts.</content>
internal sealed partial class BackupService
{
    /// <inheritdoc/>
    public override async Task<BeginRestoreResponse> BeginRestore(BeginRestoreRequest request, ServerCallContext context)
    {
        var command = new RequestCheck().Pass(new BeginRestore(request.Reason));
        await EnsureFeatureLevelAsync(request, context);
        if (request.DryRun)
        {
            var snapshot = await calls.ReadAsync(context);
            return RestoreRule.FindObstacle(snapshot) is { } obstacle
                ? throw RpcStatus.Rejected(CommandOutcome.Rejected(RejectionReason.FailedPrecondition, obstacle))
                : ToResponse(snapshot, restoreId: 0);
        }

        var committed = await calls.ExecuteCommandAsync(command, request, context);
        return ToResponse(committed.Snapshot, committed.Outcome.Id);
    }

    /// <inheritdoc/>
    public override async Task<AddRestorePartResponse> AddRestorePart(AddRestorePartRequest request, ServerCallContext context)
    {
        var command = new RequestCheck().Pass(
            new AddRestorePart(request.RestoreId, request.Number, ImmutableArray.Create(request.Data.Span)));
        await calls.ExecuteCommandAsync(command, request, context);
        return new AddRestorePartResponse();
    }

    /// <inheritdoc/>
    public override async Task<FinishRestoreResponse> FinishRestore(FinishRestoreRequest request, ServerCallContext context)
    {
        var command = new RequestCheck().Pass(new FinishRestore(request.RestoreId, request.Parts, request.Sha256));
        var state = (await calls.ExecuteCommandAsync(command, request, context)).Snapshot;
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
        var snapshot = await calls.ReadAsync(context);
        var parts = snapshot.Incoming?.Parts.Length ?? 0;
        var command = new RequestCheck().Pass(new AbandonRestore(request.RestoreId, parts, request.Reason));
        await calls.ExecuteCommandAsync(command, request, context);
        return new AbandonRestoreResponse();
    }

    // A new cluster stays at the first feature level for a few seconds, until its leader has checked every node. Raise
    // the level here, so that a restore does not have to wait.
    private async Task EnsureFeatureLevelAsync(BeginRestoreRequest request, ServerCallContext context)
    {
        var level = (await calls.ReadAsync(context)).FeatureLevel;
        if (request.Version <= level)
        {
            return;
        }

        var members = await calls.WithDeadlineAsync(
            context, cancellationToken => new ValueTask<ImmutableArray<MemberReport>>(replication.DescribeMembersAsync(cancellationToken)));
        var outdatedNodeIds = members.Where(member => member.MaxFeatureLevel < request.Version).Select(member => member.NodeId).ToArray();
        if (outdatedNodeIds.Length > 0)
        {
            throw RpcStatus.Rejected(CommandOutcome.Rejected(RejectionReason.FailedPrecondition, string.Create(
                CultureInfo.InvariantCulture,
                $"the backup was made at feature level {request.Version}, and this cluster is at level {level}: node {string.Join(", ", outdatedNodeIds)} "
                + $"does not support level {request.Version}, or does not answer. Run a version that supports it on every node, without -max-feature-level, and restore again")));
        }

        if (!request.DryRun)
        {
            // Do not pass the call's idempotency key: it belongs to the restore command.
            await replication.ProposeAsync(new RaiseFeatureLevel((int)request.Version), key: null, context.Deadline, calls.DeadlineOf(context));
        }
    }

    private static BeginRestoreResponse ToResponse(PlacementSnapshot snapshot, ulong restoreId) => new()
    {
        RestoreId = restoreId,
        ClusterNumber = snapshot.Identity?.Number ?? 0,
        ClusterUid = snapshot.Identity?.Uid ?? "",
        MostPartBytes = RestoreRule.MaxPartBytes,
        MostBytes = RestoreRule.MaxBytes,
    };
}
