using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.LostStates;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Checks the caller of a change against the cluster's newest revocations. The leader trusts what a follower forwards,
/// and a follower that has just returned may not know of a revocation yet. Nor may a new or reset cluster.
/// </summary>
internal sealed class RevocationInterceptor(
    IReplicationHost replication, OldRevocationFinder oldRevocations, DeadlineTokens deadlines)
{
    /// <summary>Wraps a unary method, if it is audited. Those are the changes, apart from the workers' own.</summary>
    public UnaryServerMethod<object, object> Intercept(IMethod method, UnaryServerMethod<object, object> next)
    {
        if (AccessPolicy.FindMethodRule(method.FullName) is not { IsAudited: true })
        {
            return next;
        }

        return async (request, context) =>
        {
            var state = await replication.ReadAsync(CallDeadline.Of(context), deadlines.GetToken(context));
            Credential.ThrowIfRevoked(context, await AdoptOldRevocationsAsync(state, context));
            return await next(request, context);
        };
    }

    private async Task<PlacementSnapshot> AdoptOldRevocationsAsync(PlacementSnapshot state, ServerCallContext call)
    {
        // A folder that hangs must not stop all changes. What it holds is then adopted later.
        var scan = oldRevocations.ScanIfDueAsync(state);
        if (oldRevocations.IsWorthWaiting(state) && !await deadlines.WaitBrieflyAsync(scan, call))
        {
            oldRevocations.ReportSlowScan();
        }

        while (oldRevocations.PlanAdoption(state) is { } adoption)
        {
            var token = deadlines.GetToken(call);
            var committed = await replication.ProposeAsync(adoption, key: null, CallDeadline.Of(call), token);
            state = committed.Outcome.IsAccepted ? committed.Snapshot : throw RpcStatus.Rejected(committed.Outcome);
        }

        return state;
    }
}
