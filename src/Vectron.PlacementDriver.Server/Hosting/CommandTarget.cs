using System.Net.Security;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>The node that a subcommand calls, and the credentials for that call.</summary>
/// <param name="Address">The host:port to connect to.</param>
/// <param name="ClusterId">The cluster that the node must belong to; checked only with TLS.</param>
/// <param name="CaFile">File with the certificates of the CAs that sign nodes' certificates; null for plain text.</param>
internal sealed record CommandTarget(string Address, ulong ClusterId, string? CaFile)
{
    private string? CertificateFile { get; init; }

    private string? KeyFile { get; init; }

    private string? TokenFile { get; init; }

    /// <summary>Reads the connection settings from the flags and the environment. Errors in other settings are ignored.</summary>
    public static CommandTarget Read(CommandLine commandLine, SettingErrors errors, Func<string, string?> getVariable)
    {
        // An empty configuration takes the place of appsettings.json, which is not read here.
        var emptySection = new ConfigurationBuilder().Build().GetSection(NodeSettings.Section);
        var values = SettingValues.Merge(commandLine.Values, getVariable, emptySection);
        var reader = new SettingReader(values, errors);
        var address = reader.ReadAddress(NodeSettings.GrpcAddr);
        var dialedAddress = address.IsWildcard ? address with { Host = "localhost" } : address;
        var target = new CommandTarget(
            dialedAddress.ToString(),
            reader.ReadId(NodeSettings.ClusterId),
            reader.ReadOptionalPath(NodeSettings.TlsCa))
        {
            CertificateFile = reader.ReadOptionalPath(NodeSettings.TlsCert),
            KeyFile = reader.ReadOptionalPath(NodeSettings.TlsKey),
            TokenFile = reader.ReadOptionalPath(NodeSettings.TokenFile),
        };
        target.ValidateCredentials(values, errors);
        target = target.ChooseOneCredential(values);
        reader.CheckFiles(target.ListUsedFiles());
        return target;
    }

    /// <summary>Opens a channel to a node: either <see cref="Address"/>, or the leader that it redirects to.</summary>
    /// <exception cref="CredentialException">The certificates cannot be used.</exception>
    public GrpcChannel Connect(string address, ConnectionProgress progress)
    {
        var certificate = ReadCertificate();
        return GrpcChannel.ForAddress(
            ClientTls.BuildUrl(CaFile, address),
            new GrpcChannelOptions
            {
                HttpHandler = ClientTls.CreateHandler(CaFile, ClusterId, certificate, progress),
                DisposeHttpClient = true,
            });
    }

    /// <summary>Creates the headers for a call. They contain the token, if there is one.</summary>
    /// <exception cref="CredentialException">The token cannot be read.</exception>
    public Metadata CreateHeaders() => ClientTls.ReadToken(TokenFile) is { } token
        ? new Metadata { { "authorization", $"Bearer {token}" } }
        : [];

    private Setting[] ListUsedFiles()
    {
        if (TokenFile is not null)
        {
            return [NodeSettings.TlsCa, NodeSettings.TokenFile];
        }

        return [NodeSettings.TlsCa, NodeSettings.TlsCert, NodeSettings.TlsKey];
    }

    private void ValidateCredentials(SettingValues values, SettingErrors errors)
    {
        var hasCertificate = CertificateFile is not null;
        var hasKey = KeyFile is not null;
        var needsTls = hasCertificate || TokenFile is not null;
        if (needsTls && CaFile is null)
        {
            errors.Add(
                values[NodeSettings.TlsCa],
                "must be set if -tls-cert or -token-file is set: those two flags only work with TLS");
        }
        else if (hasCertificate != hasKey)
        {
            errors.Add(values[NodeSettings.TlsKey], "must be given together with -tls-cert: set both or neither");
        }
    }

    // A call sends either a token or a client certificate, never both: a node would grant only the token's rights.
    private CommandTarget ChooseOneCredential(SettingValues values)
    {
        // The user wants to act as an operator, so a token from the environment must not limit their rights.
        if (HasAskedForOperatorCertificate(values))
        {
            return this with { TokenFile = null };
        }

        if (TokenFile is not null)
        {
            return this with { CertificateFile = null, KeyFile = null };
        }

        return this;
    }

    // Whether the flags name an operator's certificate and no token. This reads the certificate's file.
    private bool HasAskedForOperatorCertificate(SettingValues values)
    {
        var hasCertificateFlag = values[NodeSettings.TlsCert].Source == SettingSource.CommandLine;
        var hasTokenFlag = values[NodeSettings.TokenFile].Source == SettingSource.CommandLine;
        return hasCertificateFlag && !hasTokenFlag && OperatorCertificate.IsInFile(CertificateFile);
    }

    private SslStreamCertificateContext? ReadCertificate()
    {
        if (CertificateFile is null || KeyFile is null)
        {
            return null;
        }

        return TlsMaterial.ReadContext(CertificateFile, KeyFile, otherIssuers: []);
    }
}
