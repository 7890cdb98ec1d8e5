using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Checks the caller of a change against the cluster's newest revocations. The leader trusts what a follower forwards,
/// and a follower that has just returned may not know of a revocation yet.
/// </summary>
internal sealed class RevocationInterceptor(IReplicationHost replication, DeadlineTokens deadlines)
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
            Credential.ThrowIfRevoked(context, state);
            return await next(request, context);
        };
    }
}
