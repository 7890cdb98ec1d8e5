using System.Net;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Middleware that admits a call if the access policy and the caller's rate limit allow it. Runs between routing and
/// the endpoints of each listener.
/// </summary>
internal sealed class AccessControl(
    CallerAuthenticator authenticator, CallerRateLimiter rateLimits, RefusalLog refusalLog, AuditLog auditLog, SecurityMetrics metrics)
{
    // This method has nothing to do once the next handler has finished, so it is not async. That avoids the cost of an
    // async state machine.
    /// <summary>Calls the next handler, or refuses the call.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetEndpoint() is not { } endpoint)
        {
            return next(context);
        }

        var result = authenticator.Authenticate(context);
        if (result.Identity is { } identity)
        {
            context.Features.Set(identity);
        }

        var rule = AccessPolicy.Of(endpoint);
        if (!rateLimits.TryAcquire(result.Identity, context.Connection.RemoteIpAddress, rule is { AllowsAnonymous: true }))
        {
            var status = new Status(
                StatusCode.ResourceExhausted,
                $"{(object?)result.Identity ?? "an anonymous caller"} calls more often than this node allows: reduce the call rate");
            metrics.RecordRefusal(status.StatusCode);
            return RefusalResponse.WriteAsync(context, status);
        }

        if (FindRefusal(context, endpoint, rule, result) is { } refusal)
        {
            metrics.RecordRefusal(refusal.StatusCode);
            LogRefusal(context, GetMethodName(context, endpoint), rule, result.Identity, refusal);
            return RefusalResponse.WriteAsync(context, refusal);
        }

        return next(context);
    }

    // Only refusals of authenticated callers are audited, so that anonymous callers cannot flood the audit log.
    private void LogRefusal(HttpContext context, string methodName, AccessRule? rule, Identity? caller, Status refusal)
    {
        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        if (rule is { IsAudited: true } && caller is not null)
        {
            auditLog.Refused(caller, address, methodName, refusal);
        }
        else
        {
            refusalLog.CallRefused(new IPEndPoint(address, context.Connection.RemotePort), methodName, refusal.Detail);
        }
    }

    private static Status? FindRefusal(HttpContext context, Endpoint endpoint, AccessRule? rule, AuthenticationResult result)
    {
        if (rule is { AllowsAnonymous: true })
        {
            return null;
        }

        if (result.Identity is not { } identity)
        {
            return new Status(StatusCode.Unauthenticated, result.FailureReason);
        }

        if (rule is not null)
        {
            return rule.Allows(identity.Role)
                ? null
                : new Status(
                    StatusCode.PermissionDenied,
                    $"{identity} may not call {GetMethodName(context, endpoint)}: that needs the role {Identity.FormatRoles(rule.Roles)}");
        }

        // Let the framework's placeholder endpoints through: they only respond that the method is not implemented.
        return IsPlaceholder(context, endpoint)
            ? null
            : new Status(StatusCode.PermissionDenied, $"{context.Request.Path} has no access policy, so all calls to it are denied");
    }

    // The registered name of the gRPC method, which may be spelled differently from the request path.
    private static string GetMethodName(HttpContext context, Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method.FullName ?? context.Request.Path;

    // On a gRPC listener, an endpoint without a gRPC method is the framework's placeholder for unknown methods.
    private static bool IsPlaceholder(HttpContext context, Endpoint endpoint) =>
        context.Features.Get<ListenerFeature>()?.ListenerKind != ListenerKind.Http && endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is null;
}
