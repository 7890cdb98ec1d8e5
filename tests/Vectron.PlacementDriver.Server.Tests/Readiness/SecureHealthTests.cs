using System.Net;
using System.Net.Http.Headers;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Security;

namespace Vectron.PlacementDriver.Server.Tests.Readiness;

/// <summary>With TLS, health checks need no credentials, but anonymous callers get no details.</summary>
public sealed class SecureHealthTests : IAsyncLifetime
{
    private const string WaitReason = "waits for node 2 at pd2.test:7001";

    private readonly SecureServer secureServer = new();

    public Task InitializeAsync() => secureServer.InitializeAsync();

    public Task DisposeAsync() => secureServer.DisposeAsync();

    [Fact]
    public async Task Readyz_AnonymousCaller_LearnsNothingAboutOtherNodes()
    {
        secureServer.Replication.UpdateStatus(status => status with { WaitingFor = WaitReason });

        (await GetReadinessAsync(token: null)).Should().Be((HttpStatusCode.ServiceUnavailable, "this node is not serving\n"));
        (await GetReadinessAsync(SecureServer.GetToken("operator"))).Should().Be((HttpStatusCode.ServiceUnavailable, WaitReason + "\n"));
    }

    [Fact]
    public async Task HealthCheckCommand_WithOnlyTheCaFile_Succeeds()
    {
        (await RunHealthCheckAsync("-tls-ca", secureServer.Authority.CertificatePath)).Should().Be((ServerExitCode.Ok, "ready\n"));
    }

    [Fact]
    public async Task HealthCheckCommand_WithANodeCertificate_PrintsWhyTheNodeIsNotReady()
    {
        secureServer.Replication.UpdateStatus(status => status with { WaitingFor = WaitReason });
        var folder = secureServer.Authority.Directory;
        string[] tlsFlags =
        [
            "-tls-ca", secureServer.Authority.CertificatePath, "-tls-cert", Path.Combine(folder, "node-1.pem"), "-tls-key", Path.Combine(folder, "node-1.key"),
        ];

        (await RunHealthCheckAsync(tlsFlags)).Should().Be((ServerExitCode.Unexpected, WaitReason + "\n"));
    }

    [Fact]
    public async Task HealthCheckCommand_WithoutTheCaFile_NamesTheMissingFlag()
    {
        var (code, text) = await RunHealthCheckAsync("-tls-cert", "node.pem");

        code.Should().Be(ServerExitCode.WrongSettings);
        text.Should().Contain("-tls-ca");
    }

    private async Task<(HttpStatusCode Status, string Text)> GetReadinessAsync(string? token)
    {
        using var client = new HttpClient(secureServer.CreateHandler("none"));
        client.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        using var response = await client.GetAsync(new Uri(secureServer.Server.Http, "/readyz"));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task<(ServerExitCode Code, string Text)> RunHealthCheckAsync(params string[] flags)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var code = await EntryPoint.RunAsync(["healthcheck", "-http-addr", secureServer.Server.Http.Authority, .. flags], text, Stream.Null, text);
        return (code, text.ToString());
    }
}
