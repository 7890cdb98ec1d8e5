using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Holds the current certificate, trusted certificate authorities and tokens. If any of their files is invalid, all the
/// old ones stay in use. New tokens alone leave <see cref="Current"/> as it is, and so the connections.
/// </summary>
internal sealed class Credentials
{
    private readonly TlsFiles files;
    private readonly string? tokenFile;
    private readonly ulong clusterId;
    private readonly ulong nodeId;
    private readonly string advertisedHost;
    private readonly bool hasPeers;
    private volatile CredentialSet current;
    private volatile TokenList tokens;

    // Identifies the contents of the files at the last attempt to load them, even if that attempt failed.
    private (string Tls, string Tokens) lastFingerprint;

    // Identifies the contents from which the current set was loaded.
    private string currentTlsFingerprint;

    private Credentials(TlsFiles files, PlacementDriverOptions options)
    {
        this.files = files;
        tokenFile = options.AuthTokensFile;
        clusterId = options.ClusterId;
        nodeId = options.NodeId;
        advertisedHost = options.GrpcAdvertised.Host;
        hasPeers = options.InitialMembers.Length > 1;
        lastFingerprint = ComputeFingerprint();
        currentTlsFingerprint = lastFingerprint.Tls;
        current = Load(previous: null);
        tokens = LoadTokens();
    }

    /// <summary>Is raised after <see cref="Tokens"/> has been replaced.</summary>
    public event Action? TokensReplaced;

    /// <summary>The certificate and the authorities in use.</summary>
    public CredentialSet Current => current;

    /// <summary>The tokens in use.</summary>
    public TokenList Tokens => tokens;

    /// <summary>The cluster whose identities are accepted.</summary>
    public ulong ClusterId => clusterId;

    /// <summary>Loads the files specified in the settings. Returns null if TLS is off.</summary>
    /// <exception cref="CredentialException">The files cannot be used.</exception>
    public static Credentials? Open(PlacementDriverOptions options) => options.Tls is { } files
        ? new Credentials(files, options)
        : null;

    /// <summary>Checks the files again, and loads them if they have changed.</summary>
    /// <returns>Whether the files have changed.</returns>
    /// <exception cref="CredentialException">
    /// The files cannot be used. This is not thrown again until their content changes.
    /// </exception>
    public bool Refresh()
    {
        var fingerprint = ComputeFingerprint();
        if (fingerprint == lastFingerprint)
        {
            return false;
        }

        lastFingerprint = fingerprint;
        var previous = current;
        var next = fingerprint.Tls == currentTlsFingerprint ? previous : Load(previous.Tls);
        tokens = LoadTokens();
        current = next;
        currentTlsFingerprint = fingerprint.Tls;
        if (next != previous)
        {
            previous.MarkSuperseded();
        }

        TokensReplaced?.Invoke();
        return true;
    }

    private CredentialSet Load(TlsMaterial? previous)
    {
        var tls = TlsMaterial.Load(files);
        RequireOwnIdentity(tls);
        if (FindUsageError(tls, previous) is { } error)
        {
            throw new CredentialException($"{files.Certificate} cannot be used: {error}");
        }

        return new CredentialSet(tls) { MissingHost = FindMissingHost(tls) };
    }

    private void RequireOwnIdentity(TlsMaterial tls)
    {
        var result = ValidateCertificate(tls, CertificateValidator.ServerAuthentication);
        if (result.Identity is null)
        {
            throw new CredentialException($"{files.Certificate} cannot be used: {result.FailureReason}");
        }

        var expected = new Identity(Role.Peer, $"{nodeId}");
        if (result.Identity != expected)
        {
            var expectedUri = $"{Identity.Scheme}{clusterId}/{expected}";
            throw new CredentialException(
                $"{files.Certificate} is for {result.Identity}, but must be for {expectedUri}");
        }
    }

    private AuthenticationResult ValidateCertificate(TlsMaterial tls, Oid purpose) => CertificateValidator.Validate(
        tls.Certificate, [.. tls.Context.IntermediateCertificates], tls.Authorities, clusterId, purpose);

    // Returns why this node cannot use the certificate; null if it can.
    private string? FindUsageError(TlsMaterial tls, TlsMaterial? previous)
    {
        var asClient = ValidateCertificate(tls, CertificateValidator.ClientAuthentication);
        var allowsClientUsage = asClient.Identity is not null;
        if (!allowsClientUsage && NeedsClientUsage(previous))
        {
            return $"{asClient.FailureReason}; a node also calls other nodes, "
                + "so its certificate needs both serverAuth and clientAuth";
        }

        var wasHostCovered = previous is not null && CoversAdvertisedHost(previous);
        if (wasHostCovered && !CoversAdvertisedHost(tls))
        {
            return $"it does not cover the host {advertisedHost}, "
                + "which is advertised to clients and is covered by the current certificate";
        }

        return TrialHandshake.FindError(tls) is { } failure ? $"a TLS handshake with it fails: {failure}" : null;
    }

    private bool NeedsClientUsage(TlsMaterial? previous)
    {
        if (hasPeers)
        {
            return true;
        }

        // A node that starts alone calls no other nodes, so a server-only certificate is enough.
        if (previous is null)
        {
            return false;
        }

        // Nodes may have been added since startup, so a renewal must not take client usage away.
        var previousAsClient = ValidateCertificate(previous, CertificateValidator.ClientAuthentication);
        return previousAsClient.Identity is not null;
    }

    private bool CoversAdvertisedHost(TlsMaterial tls)
    {
        var isValidHost = Uri.CheckHostName(advertisedHost) != UriHostNameType.Unknown;
        return isValidHost && tls.Certificate.MatchesHostname(advertisedHost);
    }

    private string? FindMissingHost(TlsMaterial tls)
    {
        var host = advertisedHost.TrimEnd('.');
        var names = tls.Certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(extension => extension.EnumerateDnsNames())
            .ToHashSet(StringComparer.OrdinalIgnoreCase);

        // MatchesHostname ignores a final dot in the certificate, but TLS clients do not.
        var hasOnlyDottedName = names.Contains($"{host}.") && !names.Contains(host);
        return CoversAdvertisedHost(tls) && !hasOnlyDottedName ? null : host;
    }

    private TokenList LoadTokens()
    {
        if (tokenFile is null)
        {
            return TokenList.Empty;
        }

        return CredentialException.Guard(
            () => TokenList.Parse(tokenFile, FileSizeLimit.TokenList.ReadLines(tokenFile)),
            (NodeSettings.AuthTokens, tokenFile));
    }

    // Hashes the contents instead of comparing modification times. This also detects a file that was replaced through a
    // symbolic link or restored from a backup.
    private (string Tls, string Tokens) ComputeFingerprint()
    {
        string[] pemFiles = [files.Certificate, files.Key, files.Authorities];
        var tokensHash = tokenFile is null ? "" : HashFile(tokenFile, FileSizeLimit.TokenList);
        return (string.Join(' ', pemFiles.Select(path => HashFile(path, FileSizeLimit.Pem))), tokensHash);
    }

    private static string HashFile(string path, FileSizeLimit limit)
    {
        try
        {
            return Convert.ToHexString(SHA256.HashData(limit.ReadBytes(path)));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "unreadable";
        }
    }
}
