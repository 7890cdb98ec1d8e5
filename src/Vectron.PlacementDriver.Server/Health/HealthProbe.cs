using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Health;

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
        var (address, clusterId) = (reader.AddressOrNone(NodeSettings.HttpAddr), reader.Id(NodeSettings.ClusterId));
        var authorities = reader.OptionalPath(NodeSettings.TlsCa);
        if (authorities is null && reader.OptionalPath(NodeSettings.TlsCert) is not null)
        {
            errors.Add(values[NodeSettings.TlsCa], "must be given with -tls-cert: it is needed to check the node's certificate");
        }

        if (errors.Any)
        {
            await error.WriteLineAsync($"healthcheck: {errors}");
            return ServerExitCode.WrongSettings;
        }

        if (address is not { } http)
        {
            await error.WriteLineAsync("healthcheck needs -http-addr, but it is set to none");
            return ServerExitCode.WrongSettings;
        }

        var host = http.IsWildcard ? http with { Host = "localhost" } : http;
        try
        {
            using var certificate = authorities is null ? null : FindCertificate(reader);
            using var handler = ClientTls.Handler(authorities, clusterId, certificate);
            return await CallReadyzAsync(new Uri(ClientTls.Url(authorities, $"{host}/readyz")), handler, output, error);
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            await error.WriteLineAsync($"no answer from {host}: {Reason(exception)}");
            return ServerExitCode.Unexpected;
        }
        catch (CredentialException exception)
        {
            await error.WriteLineAsync($"healthcheck: {exception.Message}");
            return ServerExitCode.WrongSettings;
        }
    }

    private static async Task<ServerExitCode> CallReadyzAsync(Uri url, SocketsHttpHandler handler, TextWriter output, TextWriter error)
    {
        using var client = new HttpClient(handler, disposeHandler: false) { Timeout = Timeout };
        using var answer = await client.GetAsync(url);
        var text = (await answer.Content.ReadAsStringAsync()).TrimEnd();
        await (answer.IsSuccessStatusCode ? output : error).WriteLineAsync(text);
        return answer.IsSuccessStatusCode ? ServerExitCode.Ok : ServerExitCode.Unexpected;
    }

    // A node explains why it is not ready only to authenticated callers. So the probe presents the node's own
    // certificate if that file is readable, and calls anonymously otherwise.
    private static X509Certificate2? FindCertificate(SettingReader reader)
    {
        try
        {
            return reader.OptionalPath(NodeSettings.TlsCert) is { } certificate && reader.OptionalPath(NodeSettings.TlsKey) is { } key
                ? TlsMaterial.ReadPair(certificate, key)
                : null;
        }
        catch (CredentialException)
        {
            return null;
        }
    }

    private static string Reason(Exception exception) =>
        exception.InnerException is AuthenticationException refusal ? refusal.Message : exception.Message;
}
