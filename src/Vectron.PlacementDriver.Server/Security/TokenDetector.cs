using Google.Protobuf;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Notices a token in place of a name, so that it is neither stored, logged nor repeated.</summary>
/// <param name="credentials">The node's credentials; null without TLS.</param>
internal sealed class TokenDetector(Credentials? credentials)
{
    private const string Placeholder = "(a token)";

    /// <summary>Whether a name has our tokens' form, or is a listed token, also after a role or a scheme.</summary>
    public bool IsToken(string name)
    {
        var afterPrefix = name[(name.AsSpan().IndexOfAny('/', ' ') + 1)..];
        return IssueTime.ContainsToken(name) || IsListed(name) || IsListed(afterPrefix);
    }

    /// <summary>Returns the request as it may be logged.</summary>
    public IMessage Redact(IMessage request) => request switch
    {
        RevokeNameRequest revoke when IsToken(revoke.Name) => new RevokeNameRequest(revoke) { Name = Placeholder },
        AdmitNameRequest admit when IsToken(admit.Name) => new AdmitNameRequest(admit) { Name = Placeholder },
        _ => request,
    };

    private bool IsListed(string text) => credentials?.Tokens.Holders.ContainsKey(TokenHash.Of(text.Trim())) is true;
}
