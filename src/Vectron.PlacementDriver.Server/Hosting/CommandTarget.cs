using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>The node that a command calls, and the credentials that the command presents.</summary>
/// <param name="Address">host:port to dial.</param>
/// <param name="ClusterId">The cluster that the node must belong to; checked only with TLS.</param>
/// <param name="Authorities">File with the certificates of the CAs that sign nodes' certificates; null for plain text.</param>
internal sealed record CommandTarget(string Address, ulong ClusterId, string? Authorities)
{
    private string? CertificateFile { get; init; }

    private string? KeyFile { get; init; }

    private string? TokenFile { get; init; }

    /// <summary>Reads the settings that commands need from flags and environment. Errors in other settings do not matter.</summary>
    public static CommandTarget Read(CommandLine commandLine, SettingErrors errors)
    {
        var values = SettingValues.Merge(
            commandLine.Values,
            Environment.GetEnvironmentVariable,
            new ConfigurationBuilder().Build().GetSection(NodeSettings.Section));
        var reader = new SettingReader(values, errors);
        var address = reader.Address(NodeSettings.GrpcAddr);
        var target = new CommandTarget(
            (address.IsWildcard ? address with { Host = "localhost" } : address).ToString(),
            reader.Id(NodeSettings.ClusterId),
            reader.OptionalPath(NodeSettings.TlsCa))
        {
            CertificateFile = reader.OptionalPath(NodeSettings.TlsCert),
            KeyFile = reader.OptionalPath(NodeSettings.TlsKey),
            TokenFile = reader.OptionalPath(NodeSettings.TokenFile),
        };
        if (target is { Authorities: null } and not { CertificateFile: null, TokenFile: null })
        {
            errors.Add(values[NodeSettings.TlsCa], "must be given with -tls-cert or -token-file: these flags only work with TLS");
        }
        else if (target.CertificateFile is null != target.KeyFile is null)
        {
            errors.Add(values[NodeSettings.TlsKey], "must be given if and only if -tls-cert is given");
        }

        return target;
    }

    /// <summary>Opens a channel to a node.</summary>
    /// <exception cref="CredentialException">The certificates cannot be used.</exception>
    public GrpcChannel Connect(string address)
    {
        var certificate = TokenFile is null && CertificateFile is not null && KeyFile is not null
            ? TlsMaterial.ReadPair(CertificateFile, KeyFile)
            : null;
        return GrpcChannel.ForAddress(
            ClientTls.Url(Authorities, address),
            new GrpcChannelOptions
            {
                HttpHandler = ClientTls.Handler(Authorities, ClusterId, certificate),
                DisposeHttpClient = true,
            });
    }

    /// <summary>
    /// The headers of each call. If a token is configured, the headers contain it, and no client certificate is sent.
    /// </summary>
    /// <exception cref="CredentialException">The token cannot be read.</exception>
    public Metadata Headers() => ClientTls.ReadToken(TokenFile) is { } token
        ? new Metadata { { "authorization", $"Bearer {token}" } }
        : [];
}
