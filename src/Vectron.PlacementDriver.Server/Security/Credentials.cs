using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Holds the current certificate, trusted certificate authorities and tokens. When their files change,
/// <see cref="Current"/> is replaced as a whole. If the new files are invalid, the old credentials stay in use.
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
    private string lastFingerprint;

    private Credentials(TlsFiles files, PlacementDriverOptions options)
    {
        this.files = files;
        tokenFile = options.AuthTokensFile;
        clusterId = options.ClusterId;
        nodeId = options.NodeId;
        advertisedHost = options.GrpcAdvertised.Host;
        hasPeers = options.InitialMembers.Length > 1;
        lastFingerprint = ComputeFingerprint();
        current = Load(previous: null);
    }

    /// <summary>The credentials in use.</summary>
    public CredentialSet Current => current;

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
        current = Load(previous.Tls);
        previous.MarkSuperseded();
        return true;
    }

    private CredentialSet Load(TlsMaterial? previous)
    {
        var tls = TlsMaterial.Load(files);
        var result = CertificateValidator.Validate(tls.Certificate, [.. tls.Context.IntermediateCertificates], tls.Authorities, clusterId, CertificateValidator.ServerAuthentication);
        var expected = new Identity(Role.Peer, $"{nodeId}");
        if (result.Identity != expected)
        {
            throw new CredentialException(result.Identity is null
                ? $"{files.Certificate} cannot be used: {result.FailureReason}"
                : $"{files.Certificate} is for {result.Identity}, but must be for {Identity.Scheme}{clusterId}/{expected}");
        }

        if (ValidateUsage(tls, previous) is { } error)
        {
            throw new CredentialException($"{files.Certificate} cannot be used: {error}");
        }

        return new CredentialSet(tls, tokenFile is null ? TokenList.Empty : TokenList.Parse(tokenFile, ReadTokens()));
    }

    // In a one-node cluster, the node calls no other nodes, so a server-only certificate is enough. But a renewed
    // certificate must allow everything that the previous one allowed, because nodes may have been added since startup.
    private bool NeedsClientUsage(TlsMaterial? previous)
    {
        if (hasPeers)
        {
            return true;
        }

        var didPreviousAllowClientUsage = previous is not null && ValidateClientUsage(previous) is null;
        return didPreviousAllowClientUsage;
    }

    // Returns why this node cannot use the certificate; null if it can.
    private string? ValidateUsage(TlsMaterial tls, TlsMaterial? previous)
    {
        if (ValidateClientUsage(tls) is { } error && NeedsClientUsage(previous))
        {
            return $"{error}; a node also calls other nodes, so its certificate needs both serverAuth and clientAuth";
        }

        if (previous is not null && CoversAdvertisedHost(previous) && !CoversAdvertisedHost(tls))
        {
            return $"it does not cover the host {advertisedHost}, which is advertised to clients and is covered by the current certificate";
        }

        return TrialHandshake.FindError(tls) is { } failure ? $"a TLS handshake with it fails: {failure}" : null;
    }

    // Returns why the certificate is not valid for a TLS client; null if it is valid.
    private string? ValidateClientUsage(TlsMaterial tls)
    {
        var result = CertificateValidator.Validate(
            tls.Certificate,
            [.. tls.Context.IntermediateCertificates],
            tls.Authorities,
            clusterId,
            CertificateValidator.ClientAuthentication);
        return result.Identity is null ? result.FailureReason : null;
    }

    private bool CoversAdvertisedHost(TlsMaterial tls) =>
        Uri.CheckHostName(advertisedHost) != UriHostNameType.Unknown && tls.Certificate.MatchesHostname(advertisedHost);

    private string ReadTokens()
    {
        try
        {
            return File.ReadAllText(tokenFile!);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CredentialException($"{tokenFile} cannot be read: {exception.Message}", exception);
        }
    }

    // Hashes the contents instead of comparing modification times. This also detects a file that was replaced through a
    // symbolic link or restored from a backup.
    private string ComputeFingerprint()
    {
        var text = new StringBuilder();
        foreach (var path in new[] { files.Certificate, files.Key, files.Authorities, tokenFile })
        {
            try
            {
                text.Append(path is null ? "" : Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))).Append(' ');
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                text.Append("unreadable ");
            }
        }

        return text.ToString();
    }
}
