using System.Text;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Names the caller of a change for the history.</summary>
internal static class CallerName
{
    // With the longest address and the words around both, a name stays within TextRule.MaxBytes.
    private const int MaxClaimBytes = 128;

    /// <summary>
    /// Returns the caller's role and name, or its address if it has no credentials. Without TLS, the name that it
    /// claims follows the address.
    /// </summary>
    /// <param name="call">The call.</param>
    /// <param name="claim">A valid name from the request. If it is empty, the call's metadata may have one.</param>
    public static string Of(ServerCallContext call, string claim = "")
    {
        if (CallerAuthenticator.GetIdentity(call)?.ToString() is { } identity)
        {
            // An identity is printable ASCII, so each character is one byte.
            return identity[..Math.Min(identity.Length, TextRule.MaxBytes)];
        }

        var context = call.GetHttpContext();
        var anonymous = context.Connection.RemoteIpAddress switch
        {
            null => "anonymous",
            { IsIPv4MappedToIPv6: true } address => $"anonymous at {address.MapToIPv4()}",
            var address => $"anonymous at {address}",
        };
        if (context.Request.IsHttps)
        {
            return anonymous;
        }

        var name = claim.Length > 0 ? claim : RpcMetadata.GetClaimedName(call);

        // The claim must not seem to end before its closing quote.
        var escaped = name.Replace("'", "%27", StringComparison.Ordinal);
        return name.Length == 0 ? anonymous : $"{anonymous}, claims to be '{Shorten(escaped)}'";
    }

    private static string Shorten(string name)
    {
        var fits = Encoding.UTF8.GetByteCount(name) <= MaxClaimBytes;
        if (fits)
        {
            return name;
        }

        var bytes = 0;
        var start = name.EnumerateRunes().TakeWhile(rune => (bytes += rune.Utf8SequenceLength) <= MaxClaimBytes);
        return $"{string.Concat(start)}...";
    }
}
