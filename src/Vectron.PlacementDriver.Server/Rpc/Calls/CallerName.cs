using Grpc.Core;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Names the caller of a change for the history.</summary>
internal static class CallerName
{
    /// <summary>Returns the caller's role and name, or its address if it has no credentials.</summary>
    public static string Of(ServerCallContext call)
    {
        if (CallerAuthenticator.GetIdentity(call)?.ToString() is { } identity)
        {
            // An identity is printable ASCII, so each character is one byte.
            return identity[..Math.Min(identity.Length, TextRule.MaxBytes)];
        }

        return call.GetHttpContext().Connection.RemoteIpAddress switch
        {
            null => "anonymous",
            { IsIPv4MappedToIPv6: true } address => $"anonymous at {address.MapToIPv4()}",
            var address => $"anonymous at {address}",
        };
    }
}
