using Microsoft.AspNetCore.Http.Features;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Ends a call that can no longer send a status, because a message is only partly sent.</summary>
internal static class StreamReset
{
    // HTTP/2's error code CANCEL, which clients report as CANCELLED.
    private const int CancelErrorCode = 0x8;

    /// <summary>Resets the call's stream.</summary>
    public static void Cancel(HttpContext context) =>
        context.Features.GetRequiredFeature<IHttpResetFeature>().Reset(CancelErrorCode);
}
