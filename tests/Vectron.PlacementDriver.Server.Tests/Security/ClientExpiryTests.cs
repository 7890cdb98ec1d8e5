using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests which certificates of real connections a node reports.</summary>
public sealed class ClientExpiryTests(SecureServer server) : IClassFixture<SecureServer>
{
    private static readonly DateTimeOffset Yesterday = DateTimeOffset.UtcNow.AddDays(-1);

    [Theory]
    [InlineData("1/operator/expired", -1, ClientCertificateState.Refused)]
    [InlineData("1/operator/soon", 1, ClientCertificateState.Expiring)]
    [InlineData("1/gateway/lacks-permission", 1, ClientCertificateState.Expiring)]
    [InlineData("1/operator/fresh", 10, null)]
    [InlineData("2/operator/other-cluster", -1, null)]
    [InlineData("1/peer/2", -1, null)]
    [Trait("Category", "Long")]
    public async Task Certificate_OfOurAuthority_IsListedByItsExpiry(
        string uri, int daysLeft, ClientCertificateState? expected)
    {
        var expiry = DateTimeOffset.UtcNow.AddDays(daysLeft);

        await CallAsync(server.Authority.IssueCertificate($"vectron://{uri}", expiry));

        FindState(uri[2..]).Should().Be(expected);
    }

    [Fact]
    public async Task ExpiredCertificate_OfAnotherAuthority_IsNotListed()
    {
        await using var other = TestAuthority.Create();

        var status = await CallAsync(other.IssueCertificate("vectron://1/operator/stranger", Yesterday));

        status.Should().Be(HttpStatusCode.Unauthorized);
        FindState("operator/stranger").Should().BeNull();
    }

    [Fact]
    public async Task ExpiredCertificate_WithAWrongSignature_IsNotListed()
    {
        using var signed = server.Authority.IssueCertificate("vectron://1/operator/damaged", Yesterday);
        using var key = signed.GetECDsaPrivateKey()!;
        var bytes = signed.RawData;
        bytes[^1] ^= 1;
        using var damaged = X509CertificateLoader.LoadCertificate(bytes);

        (await CallAsync(damaged.CopyWithPrivateKey(key))).Should().Be(HttpStatusCode.Unauthorized);

        FindState("operator/damaged").Should().BeNull();
    }

    [Fact]
    public async Task ExpiredCertificate_InACallThatNeedsNone_IsNotListed()
    {
        var certificate = server.Authority.IssueCertificate("vectron://1/operator/probe", Yesterday);

        (await CallAsync(certificate, "/healthz")).Should().Be(HttpStatusCode.OK);

        FindState("operator/probe").Should().BeNull();
    }

    [Fact]
    public async Task Certificate_WithAnExpiredIntermediate_EndsWithThatIntermediate()
    {
        var files = await server.Authority.IssueChainFilesAsync("chain", "vectron://1/gateway/chain", Yesterday);
        var chain = PemFile.ReadChain(files.Certificate);
        var trusted = TrustedAuthorities.Load(server.Authority.CertificatePath);

        var result = CertificateValidator.Validate(
            chain[0], chain, trusted, clusterId: 1, CertificateValidator.ClientAuthentication);

        result.Identity.Should().BeNull();
        result.Certificate!.NotAfter.Should().BeCloseTo(Yesterday, TimeSpan.FromSeconds(1));
        result.Certificate.ExpiringAuthority.Should().Be(chain[1].Subject);
    }

    private ClientCertificateState? FindState(string identity) =>
        server.Server.Services.GetRequiredService<ClientCertificateTracker>().Describe()
            .SingleOrDefault(use => use.Identity == identity)?.State;

    private async Task<HttpStatusCode> CallAsync(X509Certificate2 certificate, string path = "/debug/state")
    {
        using var client = new HttpClient(server.Authority.CreateHttpHandler(certificate));
        using var response = await client.GetAsync(new Uri(server.Server.Http, path));
        return response.StatusCode;
    }
}
