using System.Net;
using System.Net.Http.Headers;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Security;

namespace Vectron.PlacementDriver.Server.Tests.Health;

/// <summary>With TLS, health checks need no credentials, but anonymous callers get no details.</summary>
public sealed class SecureHealthTests : IAsyncLifetime
{
    private const string WaitReason = "waits for node 2 at pd2.test:7001";

    private readonly SecureServer server = new();

    public Task InitializeAsync() => server.InitializeAsync();

    public Task DisposeAsync() => server.DisposeAsync();

    [Fact]
    public async Task Readyz_AnonymousCaller_LearnsNothingAboutOtherNodes()
    {
        server.Replication.Become(status => status with { WaitingFor = WaitReason });

        (await ReadyAsync(token: null)).Should().Be((HttpStatusCode.ServiceUnavailable, "this node is not serving\n"));
        (await ReadyAsync(SecureServer.TokenOf("operator"))).Should().Be((HttpStatusCode.ServiceUnavailable, WaitReason + "\n"));
    }

    [Fact]
    public async Task HealthCheckCommand_WithOnlyTheCaFile_Works()
    {
        (await CheckAsync("-tls-ca", server.Authority.File)).Should().Be((ServerExitCode.Ok, "ready\n"));
    }

    [Fact]
    public async Task HealthCheckCommand_WithTheNodesCertificate_PrintsTheReason()
    {
        server.Replication.Become(status => status with { WaitingFor = WaitReason });
        var folder = server.Authority.Directory;
        string[] tlsFlags =
        [
            "-tls-ca", server.Authority.File, "-tls-cert", Path.Combine(folder, "node-1.pem"), "-tls-key", Path.Combine(folder, "node-1.key"),
        ];

        (await CheckAsync(tlsFlags)).Should().Be((ServerExitCode.Unexpected, WaitReason + "\n"));
    }

    [Fact]
    public async Task HealthCheckCommand_WithoutTheCaFile_NamesTheFlag()
    {
        var (code, text) = await CheckAsync("-tls-cert", "node.pem");

        code.Should().Be(ServerExitCode.WrongSettings);
        text.Should().Contain("-tls-ca");
    }

    private async Task<(HttpStatusCode Status, string Text)> ReadyAsync(string? token)
    {
        using var client = new HttpClient(server.HandlerOf("none"));
        client.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        using var answer = await client.GetAsync(new Uri(server.Server.Http, "/readyz"));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    private async Task<(ServerExitCode Code, string Text)> CheckAsync(params string[] settings)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var code = await EntryPoint.RunAsync(["healthcheck", "-http-addr", server.Server.Http.Authority, .. settings], text, Stream.Null, text);
        return (code, text.ToString());
    }
}
