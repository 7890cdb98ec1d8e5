using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The accepted bearer tokens, stored as SHA-256 hashes so that the file reveals no token. A line is
/// <c>ROLE NAME SHA256</c>; empty lines and those that begin with # are skipped.
/// </summary>
/// <remarks>
/// An unsalted hash is enough because tokens are long and random. The node cannot check that tokens are random, so
/// docs/security.md explains how to create good tokens. Looking up a hash, unlike comparing tokens, leaks nothing
/// through timing.
/// </remarks>
internal sealed class TokenList
{
    /// <summary>No token is accepted.</summary>
    public static readonly TokenList Empty = new(FrozenDictionary<string, Identity>.Empty);

    // Longer tokens are not hashed.
    private const int MaxTokenLength = 4_096;

    // If the command that creates a token fails, the file ends up with the hash of an empty string or an empty line.
    private static readonly FrozenSet<string> BlankHashes =
        new[] { "", "\n", "\r\n" }.Select(HashOf).ToFrozenSet(StringComparer.Ordinal);

    private static readonly AuthenticationResult Blank = AuthenticationResult.Refused("the bearer token is empty");
    private static readonly AuthenticationResult Unknown = AuthenticationResult.Refused("the bearer token is not known to this node");

    private readonly FrozenDictionary<string, AuthenticationResult> byHash;

    private TokenList(FrozenDictionary<string, Identity> identities) =>
        byHash = identities.ToFrozenDictionary(token => token.Key, token => AuthenticationResult.Proven(token.Value), StringComparer.Ordinal);

    /// <summary>The number of tokens.</summary>
    public int Count => byHash.Count;

    /// <summary>Reads the file's text.</summary>
    /// <param name="path">The file's path, for messages.</param>
    /// <param name="text">The text.</param>
    /// <exception cref="CredentialException">A line is malformed, or a token is given twice.</exception>
    public static TokenList Parse(string path, string text)
    {
        var identities = new Dictionary<string, Identity>(StringComparer.Ordinal);
        var number = 0;
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries))
        {
            number++;
            if (line.Length == 0 || line[0] == '#')
            {
                continue;
            }

            var words = line.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            if (words is not [var role, var name, var hash]
                || !Identity.TryParse(role.ToLowerInvariant(), name, out var identity)
                || identity.Role == Role.Peer
                || hash.Length != SHA256.HashSizeInBytes * 2
                || !hash.All(char.IsAsciiHexDigit))
            {
                throw new CredentialException(
                    $"{path} line {number} must be ROLE NAME SHA256 with a role of worker, gateway or operator and 64 hexadecimal digits");
            }

            if (BlankHashes.Contains(hash.ToUpperInvariant()))
            {
                throw new CredentialException(
                    $"{path} line {number} has the hash of an empty token for {identity}: create the token again and store its hash");
            }

            if (!identities.TryAdd(hash.ToUpperInvariant(), identity))
            {
                throw new CredentialException($"{path} line {number} repeats the token of another line");
            }
        }

        return new TokenList(identities.ToFrozenDictionary(StringComparer.Ordinal));
    }

    /// <summary>Finds the identity that a token belongs to.</summary>
    public AuthenticationResult Authenticate(string token) =>
        string.IsNullOrWhiteSpace(token) ? Blank
        : token.Length <= MaxTokenLength && byHash.TryGetValue(HashOf(token), out var known) ? known
        : Unknown;

    private static string HashOf(string token) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
}
