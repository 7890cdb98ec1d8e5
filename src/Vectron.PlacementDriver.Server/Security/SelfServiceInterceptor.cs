using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Lets a worker's credential drain that worker, put it into maintenance, and wait for either. A shutdown hook then
/// needs no other key. Every request must name the caller's own id.
/// </summary>
internal sealed class SelfServiceInterceptor(IReplicationHost replication, StateReader reader)
{
    // An hour, and what the command line adds for rounding and the call itself.
    private const long MaxMaintenanceMs = 3_600_000 + 2_000;

    /// <summary>Wraps a unary method, if its rule allows self-service.</summary>
    public UnaryServerMethod<object, object> Intercept(IMethod method, UnaryServerMethod<object, object> next)
    {
        if (AccessPolicy.FindMethodRule(method.FullName) is not { AllowsSelfService: true })
        {
            return next;
        }

        return async (request, context) =>
        {
            if (CallerAuthenticator.GetIdentity(context) is { Role: Role.Worker } caller
                && await FindObjectionAsync(caller, request, context) is { } objection)
            {
                var reason = $"{caller} may call {method.Name} only {objection}: anything else needs the role operator";
                throw new RpcException(new Status(StatusCode.PermissionDenied, reason));
            }

            return await next(request, context);
        };
    }

    private async Task<string?> FindObjectionAsync(Identity caller, object request, ServerCallContext context)
    {
        var state = await reader.ReadAsync(context);
        var worker = state.FindWorker(state.WorkerIdsByRaftAddress.GetValueOrDefault(caller.Name));
        if (worker is null)
        {
            return "for its own id, and no worker is registered with that address";
        }

        if (!IsAbout(worker.Id, request))
        {
            return $"for its own id {worker.Id}";
        }

        var maintenance = request as SetMaintenanceRequest ?? (request as DryRunRequest)?.SetMaintenance;
        return maintenance is null ? null : FindObjection(worker, maintenance.UntilUnixMs);
    }

    private string? FindObjection(Worker worker, long untilUnixMs)
    {
        var now = replication.NowUnixMs;
        if (worker.MaintenanceUntilUnixMs > now && untilUnixMs > worker.MaintenanceUntilUnixMs)
        {
            return "to begin, shorten or end a maintenance, but not to extend one";
        }

        return untilUnixMs > now + MaxMaintenanceMs ? "for a maintenance of at most an hour" : null;
    }

    private static bool IsAbout(ulong workerId, object? request) => request switch
    {
        DrainWorkerRequest drain => IsId(workerId, drain.WorkerId),
        SetMaintenanceRequest maintenance => IsId(workerId, maintenance.WorkerId),
        DryRunRequest dryRun => IsAbout(workerId, (object?)dryRun.DrainWorker ?? dryRun.SetMaintenance),
        DescribeCopiesRequest copies => IsId(workerId, copies.WorkerId),
        CanStopRequest { WorkerIds: [var id], Zone: "" } => IsId(workerId, id),
        GetProgressRequest { Goal: { } goal } => IsId(workerId, goal.DrainedWorkerId),

        // That is the page which holds only this worker.
        DescribeWorkersRequest { Limit: 1, Absent: false } page =>
            IsId(workerId - 1, page.AfterWorkerId is "" ? "0" : page.AfterWorkerId),
        _ => false,
    };

    private static bool IsId(ulong workerId, string text) => text == workerId.ToString(CultureInfo.InvariantCulture);
}
