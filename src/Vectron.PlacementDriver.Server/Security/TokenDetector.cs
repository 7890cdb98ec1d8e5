using Google.Protobuf;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Notices a token in place of a name, so that it is neither stored, logged nor repeated.</summary>
/// <param name="credentials">The node's credentials; null without TLS.</param>
internal sealed class TokenDetector(Credentials? credentials)
{
    private const string Placeholder = "(a token)";
    private const int MaxPieces = 8;

    // What people paste around a token, as in "Authorization: Bearer TOKEN" or "tom:TOKEN".
    private static readonly char[] Separators = [' ', '\t', '\r', '\n', '/', ':', ',', ';', '"', '\''];

    /// <summary>Whether a name holds a token of our form, or one that is in the list.</summary>
    public bool IsToken(string name)
    {
        // A token may hold separators itself, so the rest after each of the first few counts too.
        var rests = Enumerable.Range(1, MaxPieces).Select(count => name.Split(Separators, count)[^1]);
        var candidates = rests.Concat(name.Split(Separators, MaxPieces)).Select(text => text.Trim(Separators));
        return IssueTime.ContainsToken(name) || IsListed(name) || candidates.Distinct().Any(IsListed);
    }

    /// <summary>Returns the request as it may be logged.</summary>
    public IMessage Redact(IMessage request) => request switch
    {
        RevokeNameRequest revoke when IsToken(revoke.Name) => new RevokeNameRequest(revoke) { Name = Placeholder },
        AdmitNameRequest admit when IsToken(admit.Name) => new AdmitNameRequest(admit) { Name = Placeholder },
        _ => request,
    };

    private bool IsListed(string text) => credentials?.Tokens.Holders.ContainsKey(TokenHash.Of(text)) is true;
}
