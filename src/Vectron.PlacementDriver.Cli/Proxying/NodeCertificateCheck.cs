using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Reads a node's certificate, to find a name in it that HAProxy can verify.</summary>
/// <remarks>HAProxy matches a certificate's DNS names and common name, but never its IP names.</remarks>
internal static class NodeCertificateCheck
{
    private const string CommonNameOid = "2.5.4.3";

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    /// <summary>Returns the target with its <see cref="ProxyTarget.CertificateName"/>, and a warning or null.</summary>
    /// <param name="target">The node.</param>
    /// <param name="caFile">The authorities that this machine trusts.</param>
    /// <param name="cancellationToken">Cancels the handshake.</param>
    /// <exception cref="RefusedException">The certificate has no name that HAProxy can verify.</exception>
    public static async Task<(ProxyTarget Target, string? Warning)> RunAsync(
        ProxyTarget target, string caFile, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(TimeLimit);
        var progress = new ConnectionProgress();
        try
        {
            using var certificate = await FetchAsync(target, caFile, progress, timeout.Token);
            return ChooseName(target, certificate);
        }
        catch (Exception failure) when (
            failure is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var reason = failure is OperationCanceledException ? progress.DescribeTimeout() : failure;
            return (target, DescribeUnchecked(target, reason.Message.TrimEnd('.')));
        }
    }

    /// <summary>Chooses the name to verify, given the trusted certificate that the node's address presents.</summary>
    /// <exception cref="RefusedException">The certificate has no name that HAProxy can verify.</exception>
    internal static (ProxyTarget Target, string? Warning) ChooseName(ProxyTarget target, X509Certificate2 certificate)
    {
        if (!BelongsTo(target, certificate))
        {
            return (target, DescribeUnchecked(target, "the server at its address has another identity"));
        }

        var hostName = target.CertificateName;
        var dnsNames = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(extension => extension.EnumerateDnsNames())
            .ToArray();
        if (dnsNames.Concat(GetCommonNames(certificate)).Any(pattern => Matches(pattern, hostName)))
        {
            return (target, null);
        }

        var problem = $"the certificate of node {target.NodeId} lacks the DNS name {hostName}";
        var otherName = FindOtherName(target, dnsNames) ?? throw new RefusedException(
            $"{problem}, and HAProxy cannot verify IP names: issue it again with DNS:{hostName} among its subject "
            + "alternative names, as 'vectron-pd certs create-node' does");
        return (
            target with { CertificateName = otherName },
            $"{problem}, so the proxy verifies {otherName}: keep that name when you renew the certificate");
    }

    private static async Task<X509Certificate2> FetchAsync(
        ProxyTarget target, string caFile, ConnectionProgress progress, CancellationToken cancellationToken)
    {
        var trust = TlsConnector.CreateOfflinePolicy();
        trust.CustomTrustStore.AddRange(PemFile.ReadAuthorities(caFile));
        var address = new DnsEndPoint(target.Host, target.GrpcPort);
        var connection = await Dialer.DialAsync(address, NameResolver.WithoutFallback, progress, cancellationToken);
        await using var stream = new SslStream(connection);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = target.CertificateName,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            CertificateChainPolicy = trust,
            RemoteCertificateValidationCallback = (_, _, _, errors) => AcceptAnyNameOrThrow(errors),
        };
        await stream.AuthenticateAsClientAsync(options, cancellationToken);
        return X509CertificateLoader.LoadCertificate(stream.RemoteCertificate!.GetRawCertData());
    }

    private static bool AcceptAnyNameOrThrow(SslPolicyErrors errors) =>
        errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch
            ? true
            : throw new AuthenticationException("it has expired, or is not from an authority in --ca");

    // A node's URI has the form vectron://CLUSTER/peer/ID.
    private static bool BelongsTo(ProxyTarget target, X509Certificate2 certificate) =>
        SubjectAlternativeNames.GetUris(certificate)
            .Any(uri => uri.Split('/') is ["vectron:", "", _, "peer", var id] && id == $"{target.NodeId}");

    private static IEnumerable<string> GetCommonNames(X509Certificate2 certificate) =>
        certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonNameOid)
            .Select(part => part.GetSingleElementValue() ?? "");

    // A wildcard stands for the first label of a name.
    private static bool Matches(string pattern, string name) =>
        pattern.Equals(name, StringComparison.OrdinalIgnoreCase)
        || (name.Split('.', 2) is [_, var domain] && pattern.Equals($"*.{domain}", StringComparison.OrdinalIgnoreCase));

    private static string? FindOtherName(ProxyTarget target, string[] dnsNames)
    {
        // Many certificates name localhost, so it identifies only a node that is dialled on loopback.
        var ownName = dnsNames.FirstOrDefault(name => ProxyTarget.IsSafeHost(name) && !ProxyTarget.IsLoopback(name));
        if (ownName is not null || !ProxyTarget.IsLoopback(target.Host))
        {
            return ownName;
        }

        return dnsNames.FirstOrDefault(ProxyTarget.IsSafeHost);
    }

    private static string DescribeUnchecked(ProxyTarget target, string reason) =>
        $"the certificate of node {target.NodeId} could not be checked ({reason}). "
        + $"The proxy uses that node only if its certificate has the DNS name {target.CertificateName}";
}
