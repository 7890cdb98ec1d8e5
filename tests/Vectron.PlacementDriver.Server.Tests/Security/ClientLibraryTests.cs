using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests the client library against a server that uses TLS.</summary>
public sealed class ClientLibraryTests(SecureServer server) : IClassFixture<SecureServer>
{
    [Fact]
    public async Task Call_WithACertificate_Succeeds()
    {
        var (certificate, key) = server.Authority.IssueCertificateFiles("anna", "vectron://1/operator/anna");
        await using var client = CreateClient(new ClientSecurity
        {
            CaFile = server.Authority.CertificatePath,
            CertificateFile = certificate,
            KeyFile = key,
        });

        (await client.RebalanceAsync(new RebalanceRequest())).Node.Should().Be(server.Server.Grpc.Authority);
    }

    [Fact]
    public async Task Call_WithATokenFile_Succeeds()
    {
        await using var client = CreateClient(new ClientSecurity
        {
            CaFile = server.Authority.CertificatePath,
            TokenFile = server.Authority.WriteFile("operator.token", SecureServer.GetToken("operator") + "\n"),
        });

        (await client.RebalanceAsync(new RebalanceRequest())).Node.Should().Be(server.Server.Grpc.Authority);
    }

    [Fact]
    public async Task Call_WithoutCredentials_FailsWithoutRetrying()
    {
        await using var client = CreateClient(new ClientSecurity { CaFile = server.Authority.CertificatePath });

        var call = () => client.RebalanceAsync(new RebalanceRequest());

        (await call.Should().ThrowAsync<PlacementDriverException>()).Which.Should().BeEquivalentTo(new
        {
            StatusCode = StatusCode.Unauthenticated,
            Attempts = 1,
        });
    }

    [Fact]
    public async Task Call_ToADriverWithAnUntrustedCertificate_FailsWithoutRetrying()
    {
        await using var otherAuthority = TestAuthority.Create();
        await using var client = CreateClient(new ClientSecurity { CaFile = otherAuthority.CertificatePath });

        var call = () => client.ListCollectionsAsync(new ListCollectionsRequest());

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.Detail.Should().Contain("the driver's certificate \"CN=vectron test\" is not accepted");
        failure.Attempts.Should().Be(1);
    }

    [Fact]
    public async Task Call_WithTlsToAPlainTextDriver_ReportsTheMismatchWithoutRetrying()
    {
        await using var plainTextServer = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        await using var client = CreateClient(
            plainTextServer, new ClientSecurity { CaFile = server.Authority.CertificatePath });

        var call = () => client.ListCollectionsAsync(new ListCollectionsRequest());

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.Detail.Should().Contain("it answers in plain text, and this client speaks TLS");
        failure.Attempts.Should().Be(1);
    }

    [Fact]
    public async Task Call_InPlainTextToATlsDriver_ReportsTheMismatchWithoutRetrying()
    {
        await using var client = CreateClient(security: null);

        var call = () => client.ListCollectionsAsync(new ListCollectionsRequest());

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.Detail.Should().Contain("it speaks TLS, and this client speaks plain text");
        failure.Attempts.Should().Be(1);
    }

    [Fact]
    public async Task Watch_InPlainTextToATlsDriver_KeepsTheReleasedStatus()
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [server.Server.Grpc.Authority],
            AttemptTimeout = TimeSpan.FromMinutes(1),
            ConnectTimeout = TimeSpan.FromMinutes(1),
        });
        await using var watch = client.WatchAsync(new()).GetAsyncEnumerator();

        var read = () => watch.MoveNextAsync().AsTask().WaitAsync(Eventually.Limit);

        var failure = (await read.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.StatusCode.Should().Be(StatusCode.PermissionDenied, "it determines the exit code of vectron-pd watch");
    }

    [Fact]
    public async Task Request_InPlainTextToTheHttpAddress_GetsAHintToUseHttps()
    {
        using var browser = new HttpClient();

        using var response = await browser.GetAsync(new Uri($"http://{server.Server.Http.Authority}/metrics"));

        response.StatusCode.Should().Be(System.Net.HttpStatusCode.BadRequest);
        (await response.Content.ReadAsStringAsync()).Should().Be("this address speaks TLS: use https\n");
    }

    [Theory]
    [InlineData("ca", "missing.pem", "CaFile takes a file's path, but no such file")]
    [InlineData("token", "missing.token", "TokenFile takes a file's path, but no such file")]
    [InlineData("certificate", "missing.pem", "CertificateFile and KeyFile must be set together")]
    public void Constructor_WithAMissingFile_ThrowsAndNamesTheOption(string fileKind, string path, string expected)
    {
        var security = new ClientSecurity
        {
            CaFile = fileKind == "ca" ? path : server.Authority.CertificatePath,
            CertificateFile = fileKind == "certificate" ? path : null,
            TokenFile = fileKind == "token" ? path : null,
        };

        FluentActions.Invoking(() => CreateClient(security)).Should().Throw<ArgumentException>().WithMessage($"*{expected}*");
    }

    [Fact]
    public void Constructor_SecurityOptionsWithAnHttpAddress_Throws() =>
        FluentActions.Invoking(() => new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = ["http://localhost:6001"],
            Security = new ClientSecurity { CaFile = server.Authority.CertificatePath },
        })).Should().Throw<ArgumentException>().WithMessage("*'http://localhost:6001' without TLS, but Security is set*");

    private PlacementDriverClient CreateClient(ClientSecurity? security) => CreateClient(server.Server, security);

    private static PlacementDriverClient CreateClient(RunningServer driver, ClientSecurity? security) => new(
        new PlacementDriverClientOptions
        {
            Addresses = [driver.Grpc.Authority],
            CallTimeout = TimeSpan.FromMinutes(5),
            AttemptTimeout = TimeSpan.FromMinutes(1),
            ConnectTimeout = TimeSpan.FromMinutes(1),
            Security = security,
        });
}
