using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Identifies the caller: by its bearer token if the call has a token, and otherwise by the connection's certificate.
/// </summary>
internal sealed class CallerAuthenticator(
    Credentials credentials, RevocationMonitor revocations, CallerTracker callers, TimeProvider time)
{
    private const string BearerPrefix = "Bearer ";
    private const string BasicPrefix = "Basic ";

    private static readonly AuthenticationResult MalformedHeaderResult =
        AuthenticationResult.Failure("the authorization header is neither \"Bearer TOKEN\" nor \"Basic\" with the token as the password");

    /// <summary>Returns the caller's identity for a call that passed access control; null if TLS is off.</summary>
    public static Identity? GetIdentity(ServerCallContext call) => call.GetHttpContext().Features.Get<Identity>();

    /// <summary>Whether TLS is on and the caller is not authenticated.</summary>
    public static bool IsUnauthenticated(HttpContext context)
    {
        var usesTls = context.Features.Get<TlsHandshakeResult>() is not null;
        return usesTls && context.Features.Get<Identity>() is null;
    }

    /// <summary>Identifies the caller. Also asks the connection to close if its handshake is out of date.</summary>
    public AuthenticationResult Authenticate(HttpContext context)
    {
        var result = CheckTokenOrCertificate(context);
        if (result.Credential is not { } credential)
        {
            return result;
        }

        context.Features.Get<CredentialUse>()?.NoteCall(credential);
        if (revocations.DescribeRevocation(credential) is { } reason)
        {
            return AuthenticationResult.Failure(reason) with { ClaimedIdentity = credential.Holder };
        }

        callers.RecordUse(credential);
        return result;
    }

    private AuthenticationResult CheckTokenOrCertificate(HttpContext context)
    {
        var handshake = context.Features.Get<TlsHandshakeResult>();
        CloseIfCredentialsWereReplaced(context, handshake);

        var authorization = context.Request.Headers.Authorization;
        if (authorization.Count > 0)
        {
            var token = ReadToken(authorization.ToString());
            return token is null ? MalformedHeaderResult : credentials.Tokens.Authenticate(token);
        }

        return AuthenticateByCertificate(handshake);
    }

    // The connection closes gracefully. The client then reconnects, and is checked against the current credentials.
    private static void CloseIfCredentialsWereReplaced(HttpContext context, TlsHandshakeResult? handshake)
    {
        var wereCredentialsReplaced = handshake is { Credentials.Superseded.IsCompleted: true };
        if (wereCredentialsReplaced)
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }
    }

    private AuthenticationResult AuthenticateByCertificate(TlsHandshakeResult? handshake)
    {
        if (handshake is null)
        {
            return AuthenticationResult.Anonymous;
        }

        // The certificate was checked during the handshake, but it may have expired since then.
        var identity = handshake.AuthenticationResult.Identity;
        if (identity is not null && handshake.NotAfter < time.GetUtcNow())
        {
            var failure = AuthenticationResult.Failure(
                $"the certificate of {identity} has expired: renew it and connect again");
            return failure with { Certificate = handshake.AuthenticationResult.Certificate };
        }

        return handshake.AuthenticationResult;
    }

    private static string? ReadToken(string authorization)
    {
        if (authorization.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase))
        {
            return authorization[BearerPrefix.Length..].Trim();
        }

        // Some browsers and scrapers support only Basic authentication. They send the token as the password.
        if (authorization.StartsWith(BasicPrefix, StringComparison.OrdinalIgnoreCase))
        {
            return ReadBasicPassword(authorization[BasicPrefix.Length..].Trim());
        }

        return null;
    }

    // Basic authentication sends "user:password" in Base64 (RFC 7617).
    private static string? ReadBasicPassword(string base64)
    {
        var bytes = new byte[base64.Length];
        if (!Convert.TryFromBase64String(base64, bytes, out var length))
        {
            return null;
        }

        var userAndPassword = Encoding.UTF8.GetString(bytes, 0, length);
        var colonIndex = userAndPassword.IndexOf(':', StringComparison.Ordinal);
        return colonIndex >= 0 ? userAndPassword[(colonIndex + 1)..] : null;
    }
}
