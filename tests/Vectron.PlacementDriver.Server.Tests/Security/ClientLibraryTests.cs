using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>The client library against a server with TLS.</summary>
public sealed class ClientLibraryTests(SecureServer server) : IClassFixture<SecureServer>
{
    [Fact]
    public async Task Call_WithACertificate_IsAnswered()
    {
        var (certificate, key) = server.Authority.Issue("anna", "vectron://1/operator/anna");
        await using var client = Connect(new ClientSecurity
        {
            CaFile = server.Authority.File,
            CertificateFile = certificate,
            KeyFile = key,
        });

        (await client.RebalanceAsync(new RebalanceRequest())).Node.Should().Be(server.Server.Grpc.Authority);
    }

    [Fact]
    public async Task Call_WithATokenFile_IsAnswered()
    {
        await using var client = Connect(new ClientSecurity
        {
            CaFile = server.Authority.File,
            TokenFile = server.Authority.Write("operator.token", SecureServer.TokenOf("operator") + "\n"),
        });

        (await client.RebalanceAsync(new RebalanceRequest())).Node.Should().Be(server.Server.Grpc.Authority);
    }

    [Fact]
    public async Task Call_WithoutIdentity_IsRefusedAtOnce()
    {
        await using var client = Connect(new ClientSecurity { CaFile = server.Authority.File });

        var call = () => client.RebalanceAsync(new RebalanceRequest());

        (await call.Should().ThrowAsync<PlacementDriverException>()).Which.Should().BeEquivalentTo(new
        {
            StatusCode = StatusCode.Unauthenticated,
            Attempts = 1,
        });
    }

    [Fact]
    public async Task Call_ToADriverOfAnotherAuthority_FailsWithoutRetrying()
    {
        await using var otherAuthority = TestAuthority.Create();
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [server.Server.Grpc.Authority],
            CallTimeout = TimeSpan.FromMinutes(5),
            AttemptTimeout = TimeSpan.FromMinutes(1),
            Security = new ClientSecurity { CaFile = otherAuthority.File },
        });

        var call = () => client.ListCollectionsAsync(new ListCollectionsRequest());

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.Detail.Should().Contain("the driver's certificate \"CN=vectron test\" is not accepted");
        failure.Attempts.Should().Be(1);
    }

    [Fact]
    public async Task Call_WithTlsToAPlainTextDriver_FailsAtOnceAndSaysSo()
    {
        await using var plainTextServer = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [plainTextServer.Grpc.Authority],
            CallTimeout = TimeSpan.FromMinutes(5),
            AttemptTimeout = TimeSpan.FromMinutes(1),
            Security = new ClientSecurity { CaFile = server.Authority.File },
        });

        var call = () => client.ListCollectionsAsync(new ListCollectionsRequest());

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.Detail.Should().Contain("it answers in plain text, and this client speaks TLS");
        failure.Attempts.Should().Be(1);
    }

    [Fact]
    public async Task Call_InPlainTextToATlsDriver_FailsAtOnceAndSaysSo()
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [server.Server.Grpc.Authority],
            CallTimeout = TimeSpan.FromMinutes(5),
            AttemptTimeout = TimeSpan.FromMinutes(1),
        });

        var call = () => client.ListCollectionsAsync(new ListCollectionsRequest());

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.Detail.Should().Contain("it speaks TLS, and this client speaks plain text");
        failure.Attempts.Should().Be(1);
    }

    [Fact]
    public async Task Request_InPlainTextToTheHttpAddress_GetsAHintToUseHttps()
    {
        using var browser = new HttpClient();

        using var answer = await browser.GetAsync(new Uri($"http://{server.Server.Http.Authority}/healthz"));

        answer.StatusCode.Should().Be(System.Net.HttpStatusCode.BadRequest);
        (await answer.Content.ReadAsStringAsync()).Should().Be("this address speaks TLS: use https\n");
    }

    [Theory]
    [InlineData("ca", "missing.pem", "missing.pem")]
    [InlineData("token", "missing.token", "missing.token")]
    [InlineData("certificate", "missing.pem", "CertificateFile and KeyFile must be set together")]
    public void Client_WithUnusableFiles_FailsAndNamesTheFiles(string what, string path, string expected)
    {
        var security = new ClientSecurity
        {
            CaFile = what == "ca" ? path : server.Authority.File,
            CertificateFile = what == "certificate" ? path : null,
            TokenFile = what == "token" ? path : null,
        };

        FluentActions.Invoking(() => Connect(security)).Should().Throw<ArgumentException>().WithMessage($"*{expected}*");
    }

    [Fact]
    public void Client_WithSecurityAndAPlainAddress_IsRefused() =>
        FluentActions.Invoking(() => new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = ["http://localhost:6001"],
            Security = new ClientSecurity { CaFile = server.Authority.File },
        })).Should().Throw<ArgumentException>().WithMessage("*'http://localhost:6001' without TLS, but Security is set*");

    private PlacementDriverClient Connect(ClientSecurity security) => new(new PlacementDriverClientOptions
    {
        Addresses = [server.Server.Grpc.Authority],
        Security = security,
    });
}
