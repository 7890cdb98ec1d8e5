using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Identifies the caller: by its bearer token if the call has a token, and otherwise by the connection's certificate.
/// </summary>
internal sealed class Callers(Credentials credentials, TimeProvider time)
{
    private const string Bearer = "Bearer ";
    private const string Basic = "Basic ";

    private static readonly AuthenticationResult Malformed =
        AuthenticationResult.Refused("the authorization header is neither \"Bearer TOKEN\" nor \"Basic\" with the token as the password");

    /// <summary>The caller of a call that passed access control; null while TLS is off.</summary>
    public static Identity? Of(ServerCallContext call) => call.GetHttpContext().Features.Get<Identity>();

    /// <summary>Whether TLS is on and the caller is not authenticated.</summary>
    public static bool IsUnauthenticated(HttpContext context) =>
        context.Features.Get<CallerFeature>() is not null && context.Features.Get<Identity>() is null;

    /// <summary>Identifies the caller.</summary>
    public AuthenticationResult Authenticate(HttpContext context)
    {
        var connection = context.Features.Get<CallerFeature>();
        if (connection is { Credentials.Superseded.IsCompleted: true })
        {
            // Close the connection gracefully, so that the client reconnects with the current credentials.
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }

        var authorization = context.Request.Headers.Authorization;
        if (authorization.Count > 0)
        {
            return ReadToken(authorization.ToString()) is { } token ? credentials.Current.Tokens.Authenticate(token) : Malformed;
        }

        return connection is null ? AuthenticationResult.Anonymous
            : connection.AuthenticationResult.Identity is { } identity && connection.NotAfter < time.GetUtcNow()
                ? AuthenticationResult.Refused($"the certificate of {identity} has expired: renew it and connect again")
                : connection.AuthenticationResult;
    }

    private static string? ReadToken(string authorization)
    {
        if (authorization.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase))
        {
            return authorization[Bearer.Length..].Trim();
        }

        if (!authorization.StartsWith(Basic, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        // RFC 7617: user:password. The token is the password, for browsers and scrapers that support only Basic
        // authentication.
        var bytes = new byte[authorization.Length];
        return Convert.TryFromBase64String(authorization[Basic.Length..].Trim(), bytes, out var length)
            && Encoding.UTF8.GetString(bytes, 0, length) is var pair
            && pair.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon
                ? pair[(colon + 1)..]
                : null;
    }
}
