using Grpc.Core;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Writes the response to a refused call, using gRPC or plain HTTP depending on the listener.</summary>
internal static class RefusalResponse
{
    /// <summary>Writes the complete response.</summary>
    public static Task WriteAsync(HttpContext context, Status status)
    {
        if (context.Features.Get<ListenerFeature>() is { ListenerKind: ListenerKind.Http })
        {
            return WriteHttpAsync(context.Response, status);
        }

        WriteGrpc(context.Response, EncodedStatus.Of(status));
        return Task.CompletedTask;
    }

    /// <summary>Writes a gRPC Trailers-Only response, which has a status and no body.</summary>
    public static void WriteGrpc(HttpResponse response, EncodedStatus status)
    {
        response.StatusCode = StatusCodes.Status200OK;
        response.ContentType = "application/grpc";
        response.Headers["grpc-status"] = status.Code;
        response.Headers["grpc-message"] = status.Message;
    }

    private static Task WriteHttpAsync(HttpResponse response, Status status)
    {
        response.StatusCode = status.StatusCode switch
        {
            StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
            StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
            _ => StatusCodes.Status403Forbidden,
        };
        if (status.StatusCode == StatusCode.Unauthenticated)
        {
            response.Headers.WWWAuthenticate = "Basic realm=\"Vectron placement driver: use any name, and a token as the password\"";
        }

        response.ContentType = "text/plain; charset=utf-8";
        return response.WriteAsync(status.Detail + "\n");
    }
}
