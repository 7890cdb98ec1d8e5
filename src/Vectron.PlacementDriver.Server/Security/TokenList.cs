using Vectron.PlacementDriver.Platform.Certificates;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The accepted bearer tokens, stored as SHA-256 hashes so that the file reveals no token. Each line has the format
/// <c>ROLE NAME SHA256</c>. Empty lines and lines that begin with # are skipped.
/// </summary>
/// <remarks>
/// An unsalted hash is enough because tokens are long and random. Looking up a hash, unlike comparing tokens, leaks
/// nothing through timing. The time of issue is in the token and not in the file, so all nodes agree on it.
/// </remarks>
internal sealed class TokenList
{
    /// <summary>A list that accepts no tokens.</summary>
    public static readonly TokenList Empty = new([]);

    // Longer tokens are rejected without being hashed.
    private const int MaxTokenLength = 4_096;

    // If the shell command that generates a token fails, its output is empty or just a line break. The hash of that
    // output then ends up in the token file.
    private static readonly TokenHash[] EmptyTokenHashes = [.. new[] { "", "\n", "\r\n" }.Select(TokenHash.Of)];

    private static readonly AuthenticationResult EmptyTokenResult = AuthenticationResult.Failure("the bearer token is empty");
    private static readonly AuthenticationResult UnknownTokenResult = AuthenticationResult.Failure("the bearer token is not known to this node");

    private readonly Dictionary<TokenHash, Identity> identitiesByHash;

    private TokenList(Dictionary<TokenHash, Identity> identitiesByHash) => this.identitiesByHash = identitiesByHash;

    /// <summary>The number of tokens.</summary>
    public int Count => identitiesByHash.Count;

    /// <summary>Whom each token names.</summary>
    public IReadOnlyDictionary<TokenHash, Identity> Holders => identitiesByHash;

    /// <summary>Parses the contents of a token file.</summary>
    /// <param name="path">The file's path, for messages.</param>
    /// <param name="lines">The file's lines.</param>
    /// <exception cref="CredentialException">A line is malformed, or a token is given twice.</exception>
    public static TokenList Parse(string path, IEnumerable<string> lines)
    {
        var identitiesByHash = new Dictionary<TokenHash, Identity>();
        var lineNumber = 0;

        // A list that was joined from several files may have a byte-order mark before each part.
        foreach (var line in lines.Select(line => line.Replace('\uFEFF', ' ').Trim()))
        {
            lineNumber++;
            if (line.Length == 0 || line[0] == '#')
            {
                continue;
            }

            if (ParseLine(line) is not { } entry)
            {
                throw new CredentialException(
                    $"{path} line {lineNumber} must be ROLE NAME SHA256 "
                    + $"(ROLE is {Identity.ClientRoleNames}; SHA256 is 64 hexadecimal digits)");
            }

            var (identity, hash) = entry;
            if (EmptyTokenHashes.Contains(hash))
            {
                throw new CredentialException(
                    $"{path} line {lineNumber} has the hash of an empty token for {identity}: create the token again and store its hash");
            }

            var isNewToken = identitiesByHash.TryAdd(hash, identity);
            if (!isNewToken)
            {
                throw new CredentialException($"{path} line {lineNumber} repeats the token of another line");
            }
        }

        return new TokenList(identitiesByHash);
    }

    /// <summary>Finds the identity that a token belongs to.</summary>
    public AuthenticationResult Authenticate(string token)
    {
        if (string.IsNullOrWhiteSpace(token))
        {
            return EmptyTokenResult;
        }

        if (token.Length > MaxTokenLength)
        {
            return UnknownTokenResult;
        }

        var hash = TokenHash.Of(token);
        return identitiesByHash.TryGetValue(hash, out var holder)
            ? AuthenticationResult.Success(new Credential(holder, IssueTime.Of(token)) { Token = hash })
            : UnknownTokenResult;
    }

    // Returns null if the line is malformed.
    private static (Identity Identity, TokenHash Hash)? ParseLine(string line)
    {
        // One more piece than a line has fields is enough to refuse it, however long it is.
        var fields = line.Split((char[])[' ', '\t'], count: 4, StringSplitOptions.RemoveEmptyEntries);
        if (fields is not [var role, var name, var hash])
        {
            return null;
        }

        if (!Identity.TryParseRoleAndName(role.ToLowerInvariant(), name, out var identity))
        {
            return null;
        }

        // Nodes identify themselves only with certificates.
        if (identity.Role == Role.Peer)
        {
            return null;
        }

        return TokenHash.Parse(hash) is { } parsed ? (identity, parsed) : null;
    }
}
