using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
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
    public static readonly TokenList Empty = new(FrozenDictionary<string, Identity>.Empty);

    private const int HexDigitsPerHash = SHA256.HashSizeInBytes * 2;

    // Longer tokens are rejected without being hashed.
    private const int MaxTokenLength = 4_096;

    // If the shell command that generates a token fails, its output is empty or just a line break. The hash of that
    // output then ends up in the token file.
    private static readonly FrozenSet<string> EmptyTokenHashes =
        new[] { "", "\n", "\r\n" }.Select(ComputeHash).ToFrozenSet(StringComparer.Ordinal);

    private static readonly AuthenticationResult EmptyTokenResult = AuthenticationResult.Failure("the bearer token is empty");
    private static readonly AuthenticationResult UnknownTokenResult = AuthenticationResult.Failure("the bearer token is not known to this node");

    private readonly FrozenDictionary<string, Identity> identitiesByHash;

    private TokenList(FrozenDictionary<string, Identity> identitiesByHash) =>
        this.identitiesByHash = identitiesByHash;

    /// <summary>The number of tokens.</summary>
    public int Count => identitiesByHash.Count;

    /// <summary>Parses the contents of a token file.</summary>
    /// <param name="path">The file's path, for messages.</param>
    /// <param name="text">The file's contents.</param>
    /// <exception cref="CredentialException">A line is malformed, or a token is given twice.</exception>
    public static TokenList Parse(string path, string text)
    {
        var identitiesByHash = new Dictionary<string, Identity>(StringComparer.Ordinal);
        var lineNumber = 0;

        // A list that was joined from several files may have a byte-order mark before each part.
        using var reader = new StringReader(text.Replace('\uFEFF', ' '));
        while (reader.ReadLine()?.Trim() is { } line)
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

        return new TokenList(identitiesByHash.ToFrozenDictionary(StringComparer.Ordinal));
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

        return identitiesByHash.TryGetValue(ComputeHash(token), out var holder)
            ? AuthenticationResult.Success(new Credential(holder, IssueTime.Of(token)))
            : UnknownTokenResult;
    }

    // Returns null if the line is malformed. The hash is returned in upper case, as ComputeHash writes it.
    private static (Identity Identity, string Hash)? ParseLine(string line)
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

        var isSha256 = hash.Length == HexDigitsPerHash && hash.All(char.IsAsciiHexDigit);
        return isSha256 ? (identity, hash.ToUpperInvariant()) : null;
    }

    private static string ComputeHash(string token) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
}
