using Google.Protobuf;
using Grpc.Core;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Writes audited calls to the audit log, whether or not TLS is on. <see cref="AccessPolicy"/> says which calls are
/// audited.
/// </summary>
internal sealed class AuditInterceptor(AuditLog auditLog, TokenDetector tokens)
{
    /// <summary>Wraps a unary method, if it is audited. The method must report failures in the call's status.</summary>
    public UnaryServerMethod<TRequest, TResponse> Intercept<TRequest, TResponse>(IMethod method, UnaryServerMethod<TRequest, TResponse> next)
        where TRequest : class
        where TResponse : class
    {
        if (!IsAudited(method))
        {
            return next;
        }

        return async (request, context) =>
        {
            var response = await next(request, context);
            Audit((IMessage)request, context);
            return response;
        };
    }

    /// <summary>Wraps a streaming method, if it is audited. The method must report failures in the call's status.</summary>
    public ServerStreamingServerMethod<TRequest, TResponse> Intercept<TRequest, TResponse>(IMethod method, ServerStreamingServerMethod<TRequest, TResponse> next)
        where TRequest : class
        where TResponse : class
    {
        if (!IsAudited(method))
        {
            return next;
        }

        return async (request, responseStream, context) =>
        {
            await next(request, responseStream, context);
            Audit((IMessage)request, context);
        };
    }

    private static bool IsAudited(IMethod method) => AccessPolicy.FindMethodRule(method.FullName) is { IsAudited: true };

    private void Audit(IMessage request, ServerCallContext context)
    {
        var caller = CallerAuthenticator.GetIdentity(context);
        var detail = context.Status.Detail ?? "";
        auditLog.Ended(caller, context, tokens.Redact(request), context.Status.StatusCode, detail);
    }
}
