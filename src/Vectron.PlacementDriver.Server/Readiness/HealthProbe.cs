using System.Net.Security;
using System.Security.Authentication;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Readiness;

/// <summary>The <c>healthcheck</c> subcommand: asks the node on this machine whether it is ready.</summary>
internal static class HealthProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Calls <c>/readyz</c> and prints the response. Ignores errors in settings that the probe does not need.
    /// </summary>
    public static async Task<ServerExitCode> RunAsync(SettingValues values, TextWriter output, TextWriter error)
    {
        var errors = new SettingErrors();
        var reader = new SettingReader(values, errors);
        var httpAddress = reader.ReadAddressOrNone(NodeSettings.HttpAddr);
        var query = BuildQuery(reader, values);
        var clusterId = reader.ReadId(NodeSettings.ClusterId);
        var caFile = reader.ReadOptionalPath(NodeSettings.TlsCa);
        reader.CheckFiles(NodeSettings.TlsCa);
        if (caFile is null && reader.ReadOptionalPath(NodeSettings.TlsCert) is not null)
        {
            errors.Add(values[NodeSettings.TlsCa], "must be given with -tls-cert: it is needed to check the node's certificate");
        }

        if (errors.HasErrors)
        {
            await error.WriteLineAsync($"healthcheck: {errors}");
            return ServerExitCode.WrongSettings;
        }

        if (httpAddress is null)
        {
            await error.WriteLineAsync("healthcheck needs -http-addr, but it is set to none");
            return ServerExitCode.WrongSettings;
        }

        var host = httpAddress.IsWildcard ? httpAddress with { Host = "localhost" } : httpAddress;
        var progress = new ConnectionProgress();
        try
        {
            var usesTls = caFile is not null;
            var certificate = usesTls ? TryLoadCertificate(reader) : null;
            using var handler = ClientTls.CreateHandler(caFile, clusterId, certificate, progress);
            var url = new Uri(ClientTls.BuildUrl(caFile, $"{host}/readyz{query}"));
            return await CallReadyzAsync(url, handler, output, error);
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            var cause = exception is TaskCanceledException ? progress.DescribeTimeout() : exception;
            await error.WriteLineAsync($"no answer from {host}: {GetFailureReason(cause)}");
            return ServerExitCode.Unexpected;
        }
        catch (CredentialException exception)
        {
            await error.WriteLineAsync($"healthcheck: {exception.Message}");
            return ServerExitCode.WrongSettings;
        }
    }

    // Settings that give no advertised address mean whichever node is at -http-addr.
    private static string BuildQuery(SettingReader reader, SettingValues values)
    {
        var advertised = reader.ReadOptionalAddress(NodeSettings.AdvertiseGrpcAddr);
        if (advertised is null && values[NodeSettings.GrpcAddr].IsExplicit)
        {
            advertised = reader.ReadAddress(NodeSettings.GrpcAddr);
        }

        return advertised is { IsWildcard: false }
            ? $"?{IntendedNode.Parameter}={Uri.EscapeDataString(advertised.ToString())}"
            : "";
    }

    private static async Task<ServerExitCode> CallReadyzAsync(Uri url, SocketsHttpHandler handler, TextWriter output, TextWriter error)
    {
        using var client = new HttpClient(handler, disposeHandler: false) { Timeout = Timeout };
        using var response = await client.GetAsync(url);
        var text = (await response.Content.ReadAsStringAsync()).TrimEnd();
        if (!response.IsSuccessStatusCode)
        {
            await error.WriteLineAsync(text);
            return ServerExitCode.Unexpected;
        }

        await output.WriteLineAsync(text);
        return ServerExitCode.Ok;
    }

    // Only authenticated callers are told why a node is not ready. So the probe presents the node's own
    // certificate if that file is readable, and calls anonymously otherwise.
    private static SslStreamCertificateContext? TryLoadCertificate(SettingReader reader)
    {
        try
        {
            if (reader.ReadOptionalPath(NodeSettings.TlsCert) is not { } certificate)
            {
                return null;
            }

            var key = reader.ReadOptionalPath(NodeSettings.TlsKey);
            return key is null ? null : TlsMaterial.ReadContext(certificate, key, otherIssuers: []);
        }
        catch (CredentialException)
        {
            return null;
        }
    }

    private static string GetFailureReason(Exception exception) =>
        exception.InnerException is AuthenticationException tlsError ? tlsError.Message : exception.Message;
}
