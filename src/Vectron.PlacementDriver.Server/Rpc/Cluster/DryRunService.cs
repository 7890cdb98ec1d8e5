using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using CollectionService = Vectron.PlacementDriver.Server.Rpc.Collections.CollectionService;
using WorkerService = Vectron.PlacementDriver.Server.Rpc.Workers.WorkerService;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>
/// Performs dry runs. Each dry run executes the code of the real call, including all checks, up to the point where
/// <see cref="ReplicationCalls"/> or <see cref="MemberService"/> would apply the change.
/// </summary>
internal sealed class DryRunService(
    ReplicationCalls calls,
    PlacementService placement,
    WorkerService workers,
    CollectionService collections,
    OperationsService operations,
    MemberService members) : Protocol.Admin.V1.DryRunService.DryRunServiceBase
{
    /// <inheritdoc/>
    public override async Task<DryRunResponse> DryRun(DryRunRequest request, ServerCallContext context)
    {
        var dryRun = DryRunContext.Begin(context, includePlan: !request.SkipPlan);
        dryRun.Response.Revision = (await calls.ReadAsync(context)).Revision;
        await SimulateAsync(request, context);
        dryRun.Response.Warnings.AddRange(CallWarnings.Of(context));
        return dryRun.Response;
    }

    private Task SimulateAsync(DryRunRequest request, ServerCallContext context) => request.ChangeCase switch
    {
        DryRunRequest.ChangeOneofCase.CreateCollection => placement.CreateCollection(request.CreateCollection, context),
        DryRunRequest.ChangeOneofCase.DeleteCollection => placement.DeleteCollection(request.DeleteCollection, context),
        DryRunRequest.ChangeOneofCase.DrainWorker => placement.DrainWorker(request.DrainWorker, context),
        DryRunRequest.ChangeOneofCase.RemoveWorker => placement.RemoveWorker(request.RemoveWorker, context),
        DryRunRequest.ChangeOneofCase.Rebalance => AddNoteAsync(placement.Rebalance(request.Rebalance, context), response => response.Message, context),
        DryRunRequest.ChangeOneofCase.UndrainWorker => workers.UndrainWorker(request.UndrainWorker, context),
        DryRunRequest.ChangeOneofCase.SetMaintenance => workers.SetMaintenance(request.SetMaintenance, context),
        DryRunRequest.ChangeOneofCase.DeclareDiskLost => workers.DeclareDiskLost(request.DeclareDiskLost, context),
        DryRunRequest.ChangeOneofCase.ConfirmCopies => workers.ConfirmCopies(request.ConfirmCopies, context),
        DryRunRequest.ChangeOneofCase.SetPlacement => collections.SetPlacement(request.SetPlacement, context),
        DryRunRequest.ChangeOneofCase.CreateCustomCollection => collections.CreateCustomCollection(request.CreateCustomCollection, context),
        DryRunRequest.ChangeOneofCase.SetDeleteProtection => collections.SetDeleteProtection(request.SetDeleteProtection, context),
        DryRunRequest.ChangeOneofCase.MoveReplica => AddNoteAsync(operations.MoveReplica(request.MoveReplica, context), response => response.Warning, context),
        DryRunRequest.ChangeOneofCase.CancelMove => AddNoteAsync(operations.CancelMove(request.CancelMove, context), response => response.Warning, context),
        DryRunRequest.ChangeOneofCase.ApplyPlan => operations.ApplyPlan(request.ApplyPlan, context),
        DryRunRequest.ChangeOneofCase.PauseScheduling => operations.PauseScheduling(request.PauseScheduling, context),
        DryRunRequest.ChangeOneofCase.ResumeScheduling => operations.ResumeScheduling(request.ResumeScheduling, context),
        DryRunRequest.ChangeOneofCase.DeclareRestore => operations.DeclareRestore(request.DeclareRestore, context),
        DryRunRequest.ChangeOneofCase.LeaveFreeze => operations.LeaveFreeze(request.LeaveFreeze, context),
        DryRunRequest.ChangeOneofCase.ReadmitMember => members.ReadmitMember(request.ReadmitMember, context),
        DryRunRequest.ChangeOneofCase.AddMember => members.AddMember(request.AddMember, context),
        DryRunRequest.ChangeOneofCase.RemoveMember => members.RemoveMember(request.RemoveMember, context),
        DryRunRequest.ChangeOneofCase.TransferLeadership => members.TransferLeadership(request.TransferLeadership, context),
        _ => throw RpcStatus.InvalidArgument("change is required"),
    };

    private static async Task AddNoteAsync<T>(Task<T> call, Func<T, string> getNote, ServerCallContext context)
    {
        if (getNote(await call) is { Length: > 0 } note)
        {
            DryRunContext.Of(context)!.Response.Notes.Add(note);
        }
    }
}
