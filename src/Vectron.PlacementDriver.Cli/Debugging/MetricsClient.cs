using System.Net.Http.Headers;
using System.Net.Security;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Debugging;

/// <summary>Reads the nodes' metrics, with the certificate or token that the calls to the driver use.</summary>
internal sealed class MetricsClient
{
    // A wrong port may lead to a server whose answer never ends.
    private const int MaxResponseBytes = 64 * 1024 * 1024;

    private readonly TimeSpan timeout;
    private readonly string scheme;
    private readonly SslClientAuthenticationOptions tlsOptions;
    private readonly AuthenticationHeaderValue? authorization;

    /// <summary>Creates the client.</summary>
    /// <param name="security">The files of TLS, which are known to be valid; null for plain text.</param>
    /// <param name="timeout">The time for each node.</param>
    public MetricsClient(ClientSecurity? security, TimeSpan timeout)
    {
        scheme = security is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps;
        tlsOptions = security is null ? new() : CreateTlsOptions(security);
        this.timeout = timeout;
        if (security?.TokenFile is { } tokenFile)
        {
            authorization = new("Bearer", FileSizeLimit.Token.ReadText(tokenFile).Trim());
        }
    }

    /// <summary>Asks a node once.</summary>
    /// <exception cref="HttpRequestException">The node gave no metrics. The message says why.</exception>
    public async Task<string> ReadAsync(string host, int port, CancellationToken cancellationToken)
    {
        var url = new UriBuilder(scheme, host, port, "metrics").Uri;
        var progress = new ConnectionProgress();
        using var client = new HttpClient(CreateHandler(progress))
        {
            Timeout = timeout,
            MaxResponseContentBufferSize = MaxResponseBytes,
            DefaultRequestHeaders = { Authorization = authorization },
        };
        try
        {
            var text = await client.GetStringAsync(url, cancellationToken);

            // Whatever else listens on that port does not belong in a bug report.
            return text.Contains("vectron_pd_", StringComparison.Ordinal)
                ? text
                : throw new HttpRequestException("the answer is not a node's metrics; check --http-port");
        }
        catch (HttpRequestException failure)
        {
            throw new HttpRequestException($"{url}: {failure.GetBaseException().Message}", failure);
        }
        catch (OperationCanceledException failure) when (!cancellationToken.IsCancellationRequested)
        {
            var step = progress.DescribeTimeout().Message;
            throw new HttpRequestException($"{url}: no answer within {timeout.TotalSeconds:0.###} s: {step}", failure);
        }
    }

    private SocketsHttpHandler CreateHandler(ConnectionProgress progress) => new()
    {
        ConnectCallback = (context, token) =>
            Dialer.DialAsync(context.DnsEndPoint, NameResolver.WithoutFallback, progress, token),
        PlaintextStreamFilter = progress.RecordConnectionAsync,
        UseProxy = false,
        AllowAutoRedirect = false,
        SslOptions = tlsOptions,
    };

    private static SslClientAuthenticationOptions CreateTlsOptions(ClientSecurity security)
    {
        var trust = TlsConnector.CreateOfflinePolicy();
        trust.CustomTrustStore.AddRange(PemFile.ReadAuthorities(security.CaFile));
        var options = new SslClientAuthenticationOptions { CertificateChainPolicy = trust };
        if (security is { CertificateFile: { } certificateFile, KeyFile: { } keyFile })
        {
            options.ClientCertificateContext = PemFile.ReadContext(certificateFile, keyFile, trust.CustomTrustStore);
        }

        return options;
    }
}
