using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Writes audited calls to the audit log, whether or not TLS is on. <see cref="AccessPolicy"/> says which calls are
/// audited.
/// </summary>
internal sealed class AuditInterceptor(AuditLog auditLog) : Interceptor
{
    /// <inheritdoc/>
    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        IsAudited(context) ? AuditUnaryAsync(request, context, continuation) : continuation(request, context);

    private async Task<TResponse> AuditUnaryAsync<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
        where TRequest : class
        where TResponse : class
    {
        TResponse? response = null;
        await AuditAsync(request, context, async () => response = await continuation(request, context));
        return response!;
    }

    /// <inheritdoc/>
    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) =>
        IsAudited(context)
            ? AuditAsync(request, context, () => continuation(request, responseStream, context))
            : continuation(request, responseStream, context);

    // Most calls, including those between nodes, are not audited and pass straight through.
    private static bool IsAudited(ServerCallContext context) => AccessPolicy.FindMethodRule(context.Method) is { IsAudited: true };

    private async Task AuditAsync<TRequest>(TRequest request, ServerCallContext context, Func<Task> call)
    {
        var status = new Status(StatusCode.Unknown, "the call ended with an unexpected exception");
        try
        {
            await call();
            status = Status.DefaultSuccess;
        }
        catch (RpcException exception)
        {
            status = exception.Status;
            throw;
        }
        finally
        {
            auditLog.Ended(CallerAuthenticator.GetIdentity(context), context, (IMessage)request!, status.StatusCode, status.Detail);
        }
    }
}
