using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using Change = Vectron.PlacementDriver.Protocol.Admin.V1.DryRunRequest.ChangeOneofCase;
using CollectionService = Vectron.PlacementDriver.Server.Rpc.Collections.CollectionService;
using PoolService = Vectron.PlacementDriver.Server.Rpc.Workers.PoolService;
using WorkerService = Vectron.PlacementDriver.Server.Rpc.Workers.WorkerService;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>
/// Performs dry runs. Each dry run executes the code of the real call, including all checks, up to the point where
/// <see cref="CommandProposer"/> or <see cref="MemberService"/> would apply the change.
/// </summary>
internal sealed class DryRunService(
    StateReader reader,
    ForecastRunner forecasts,
    TimeProvider time,
    PlacementService placement,
    WorkerService workers,
    PoolService pools,
    CollectionService collections,
    OperationsService operations,
    AccessService access,
    MemberService members) : Protocol.Admin.V1.DryRunService.DryRunServiceBase
{
    /// <inheritdoc/>
    public override async Task<DryRunResponse> DryRun(DryRunRequest request, ServerCallContext context)
    {
        EnsureCallerMayMakeChange(request.ChangeCase, context);

        // Begin attaches the dry run to the call. The real methods below find it there, change nothing, and record in
        // its response what they would have done.
        var dryRun = DryRunContext.Begin(context, includePlan: !request.SkipPlan, forecasts, time);
        var snapshot = await reader.ReadAsync(context);
        dryRun.Response.Revision = snapshot.Revision;
        await SimulateAsync(request, context);
        dryRun.Response.Warnings.AddRange(CallWarnings.Of(context));
        return dryRun.Response;
    }

    // The real calls' access rules are checked before a request is read, so they do not apply here.
    private static void EnsureCallerMayMakeChange(Change change, ServerCallContext context)
    {
        if (change == Change.None || CallerAuthenticator.GetIdentity(context) is not { } caller)
        {
            return;
        }

        var changesCollection = change is Change.CreateCollection or Change.CreateCustomCollection
            or Change.SetPlacement or Change.SetDeleteProtection or Change.DeleteCollection;

        // SelfServiceInterceptor has checked a worker's request.
        if (!changesCollection && caller.Role is not (Role.Operator or Role.Worker))
        {
            var reason = $"{caller} may not make a dry run of {change}: that needs the role operator";
            throw new RpcException(new Status(StatusCode.PermissionDenied, reason));
        }
    }

    private Task SimulateAsync(DryRunRequest request, ServerCallContext context) => request.ChangeCase switch
    {
        Change.CreateCollection => placement.CreateCollection(request.CreateCollection, context),
        Change.DeleteCollection => placement.DeleteCollection(request.DeleteCollection, context),
        Change.DrainWorker => placement.DrainWorker(request.DrainWorker, context),
        Change.RemoveWorker => placement.RemoveWorker(request.RemoveWorker, context),
        Change.UndrainWorker => workers.UndrainWorker(request.UndrainWorker, context),
        Change.SetMaintenance => workers.SetMaintenance(request.SetMaintenance, context),
        Change.DeclareDiskLost => workers.DeclareDiskLost(request.DeclareDiskLost, context),
        Change.DeclareDiskSound => workers.DeclareDiskSound(request.DeclareDiskSound, context),
        Change.DecommissionWorkers => workers.DecommissionWorkers(request.DecommissionWorkers, context),
        Change.SetWorkerPool => pools.SetWorkerPool(request.SetWorkerPool, context),
        Change.ConfirmCopies => workers.ConfirmCopies(request.ConfirmCopies, context),
        Change.RepairCopies => workers.RepairCopies(request.RepairCopies, context),
        Change.SetPlacement => collections.SetPlacement(request.SetPlacement, context),
        Change.CreateCustomCollection => collections.CreateCustomCollection(request.CreateCustomCollection, context),
        Change.SplitCollection => collections.SplitCollection(request.SplitCollection, context),
        Change.CancelSplit => collections.CancelSplit(request.CancelSplit, context),
        Change.SetDeleteProtection => collections.SetDeleteProtection(request.SetDeleteProtection, context),
        Change.ApplyPlan => operations.ApplyPlan(request.ApplyPlan, context),
        Change.PauseScheduling => operations.PauseScheduling(request.PauseScheduling, context),
        Change.ResumeScheduling => operations.ResumeScheduling(request.ResumeScheduling, context),
        Change.DeclareRestore => operations.DeclareRestore(request.DeclareRestore, context),
        Change.LeaveFreeze => operations.LeaveFreeze(request.LeaveFreeze, context),
        Change.RevokeName => access.RevokeName(request.RevokeName, context),
        Change.AdmitName => access.AdmitName(request.AdmitName, context),
        Change.ReadmitMember => members.ReadmitMember(request.ReadmitMember, context),
        Change.AddMember => members.AddMember(request.AddMember, context),
        Change.RemoveMember => members.RemoveMember(request.RemoveMember, context),
        Change.TransferLeadership => members.TransferLeadership(request.TransferLeadership, context),

        // The responses of these calls have a text for the operator, which becomes a note of the dry run.
        Change.Rebalance => SimulateRebalanceAsync(request.Rebalance, context),
        Change.MoveReplica => SimulateMoveReplicaAsync(request.MoveReplica, context),
        Change.CancelMove => SimulateCancelMoveAsync(request.CancelMove, context),
        _ => throw RpcStatus.InvalidArgument("change is required"),
    };

    private async Task SimulateRebalanceAsync(Protocol.V1.RebalanceRequest request, ServerCallContext context)
    {
        var response = await placement.Rebalance(request, context);
        AddNote(response.Message, context);
    }

    private async Task SimulateMoveReplicaAsync(MoveReplicaRequest request, ServerCallContext context)
    {
        var response = await operations.MoveReplica(request, context);
        AddNote(response.Warning, context);
    }

    private async Task SimulateCancelMoveAsync(CancelMoveRequest request, ServerCallContext context)
    {
        var response = await operations.CancelMove(request, context);
        AddNote(response.Warning, context);
    }

    private static void AddNote(string note, ServerCallContext context)
    {
        if (note.Length > 0)
        {
            DryRunContext.Of(context)!.Response.Notes.Add(note);
        }
    }
}
