using System.Net;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Defences.Rates;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Middleware that admits a call if the access policy and the caller's rate limit allow it. Runs between routing and
/// the endpoints of each listener.
/// </summary>
internal sealed class AccessControl(
    CallerAuthenticator authenticator, CallerRateLimiter rateLimits, RefusalLog refusalLog, AuditLog auditLog,
    SecurityMetrics metrics, ClientCertificateTracker certificates, ClientRefusalTracker refusals,
    LimitRefusalTracker limitRefusals, RevocationMonitor revocations, CallerTracker callers)
{
    /// <summary>Calls the next handler, or refuses the call.</summary>
    /// <remarks>This method is not async, which saves the cost of a state machine on every call.</remarks>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetEndpoint() is not { } endpoint)
        {
            return next(context);
        }

        var result = authenticator.Authenticate(context);
        if (result.Credential is { } credential)
        {
            context.Features.Set(credential.Holder);
            context.Features.Set(credential);
        }

        var rule = AccessPolicy.Of(endpoint);
        var allowsAnonymous = rule is { AllowsAnonymous: true };
        var callerAddress = context.Connection.RemoteIpAddress;
        var isWithinRateLimit = rateLimits.TryAcquire(result.Identity, callerAddress, allowsAnonymous);
        if (!isWithinRateLimit)
        {
            return RefuseOverRateLimitAsync(context, result.Identity, allowsAnonymous);
        }

        if (allowsAnonymous)
        {
            return next(context);
        }

        if (FindRefusal(context, endpoint, rule, result) is { } refusal)
        {
            RememberRefusal(rule, result, callerAddress, refusal.Detail);
            metrics.RecordRefusal(refusal.StatusCode);
            LogRefusal(context, GetMethodName(context, endpoint), rule, result.Identity, refusal);
            return RefusalResponse.WriteAsync(context, refusal);
        }

        if (!MayLastLong(endpoint))
        {
            return next(context);
        }

        var call = revocations.ServeUntilRevokedAsync(context, result.Credential!, next);
        return callers.RecordUseUntilAsync(result.Credential!, call);
    }

    // That is a stream, or a request to the HTTP listener, such as the page's feed.
    private static bool MayLastLong(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is not { Method.Type: MethodType.Unary };

    private void RememberRefusal(AccessRule? rule, AuthenticationResult result, IPAddress? from, string reason)
    {
        if (result is { Identity: null, Certificate: { } expired })
        {
            certificates.RecordRefusal(expired);
            return;
        }

        if (rule is null || !IsWorkOfWorkerOrGateway(rule, result.Identity ?? result.ClaimedIdentity))
        {
            return;
        }

        if (result.Identity is { } caller)
        {
            refusals.RecordDenied(caller, from, reason);
        }
        else
        {
            refusals.RecordUnauthenticated(result.ClaimedIdentity, from, reason);
        }
    }

    // An operator's mistake or a browser's first request says nothing about the cluster's health.
    private static bool IsWorkOfWorkerOrGateway(AccessRule rule, Identity? caller) => rule.Roles == Role.Worker
        || (caller is { Role: Role.Worker or Role.Gateway } && rule.Allows(Role.Gateway));

    private Task RefuseOverRateLimitAsync(HttpContext context, Identity? caller, bool allowsAnonymous)
    {
        var status = new Status(StatusCode.ResourceExhausted, CallerRateLimiter.DescribeRefusal(caller));
        metrics.RecordRefusal(status.StatusCode);
        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        if (caller is null && !allowsAnonymous)
        {
            // The call would have been refused anyway, so it says nothing about the cluster's health.
            refusalLog.CallRefused(new IPEndPoint(address, port: 0), method: "A call", status.Detail);
        }
        else
        {
            limitRefusals.Record(CallerRateLimiter.GetLimit(caller), caller, address);
        }

        return RefusalResponse.WriteAsync(context, status);
    }

    private static Status? FindRefusal(
        HttpContext context, Endpoint endpoint, AccessRule? rule, AuthenticationResult result)
    {
        if (result.Identity is not { } identity)
        {
            return new Status(StatusCode.Unauthenticated, result.FailureReason);
        }

        if (rule is null)
        {
            // The framework's placeholder needs no rule: it only responds that the method is not implemented.
            if (IsPlaceholderForUnknownMethods(context, endpoint))
            {
                return null;
            }

            return PermissionDenied($"{context.Request.Path} has no access policy, so all calls to it are denied");
        }

        if (rule.Allows(identity.Role))
        {
            return null;
        }

        var methodName = GetMethodName(context, endpoint);
        var allowedRoles = Identity.FormatRoles(rule.Roles);
        return PermissionDenied($"{identity} may not call {methodName}: that needs the role {allowedRoles}");
    }

    private static bool IsPlaceholderForUnknownMethods(HttpContext context, Endpoint endpoint)
    {
        var isHttpListener = context.Features.Get<ListenerFeature>() is { ListenerKind: ListenerKind.Http };
        if (isHttpListener)
        {
            return false;
        }

        // On a gRPC listener, every other endpoint has a gRPC method.
        return endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is null;
    }

    private static Status PermissionDenied(string detail) => new(StatusCode.PermissionDenied, detail);

    // The registered name of the gRPC method, which may be spelled differently from the request path.
    private static string GetMethodName(HttpContext context, Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method.FullName ?? context.Request.Path;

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
}
