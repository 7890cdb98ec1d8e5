using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Proxying;

/// <summary>Every certificate here has one DNS name, and the IP name 127.0.0.1.</summary>
public sealed class NodeCertificateCheckTests : IAsyncLifetime
{
    private const string NodeIdentity = "vectron://1/peer/1";

    private readonly TestAuthority authority = TestAuthority.Create();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await authority.DisposeAsync();

    [Theory]
    [InlineData("pd1.example.com", "PD1.example.com", "pd1.example.com")]
    [InlineData("pd1.example.com.", "*.example.com", "pd1.example.com")]
    [InlineData("10.0.0.1", "10.0.0.1", "10.0.0.1")]
    [InlineData("fd00:0::1", "fd00::1", "fd00::1")]
    public void Host_ThatHaproxyCanMatch_IsVerified(string host, string dnsName, string expectedName)
    {
        var (target, warning) = Choose(host, dnsName);

        (target.CertificateName, warning).Should().Be((expectedName, null));
    }

    [Theory]
    [InlineData("10.0.0.1", "pd1.example.com")]
    [InlineData("127.0.0.1", "localhost")]
    public void IpAddress_IsVerifiedByAnotherName_WithAWarning(string host, string dnsName)
    {
        var (target, warning) = Choose(host, dnsName);

        target.CertificateName.Should().Be(dnsName);
        warning.Should().ContainAll($"lacks the DNS name {host}", $"verifies {dnsName}");
    }

    [Theory]
    [InlineData("10.0.0.1", "localhost")]
    [InlineData("127.0.0.1", "*.example.com")]
    [InlineData("127.0.0.1", "a) verify none")]
    public void Certificate_WithoutAUsableName_IsRefused(string host, string dnsName) =>
        FluentActions.Invoking(() => Choose(host, dnsName))
            .Should().Throw<RefusedException>().WithMessage($"the certificate of node 1 lacks*DNS:{host} *");

    [Theory]
    [InlineData(NodeIdentity, true, "pd1.test", "verifies pd1.test")]
    [InlineData(NodeIdentity, false, "127.0.0.1", "not from an authority in --ca")]
    [InlineData("vectron://1/worker/1", true, "127.0.0.1", "another identity")]
    [InlineData("vectron://1/peer/2", true, "127.0.0.1", "another identity")]
    public async Task Name_IsTakenOnlyFromTheNodesOwnTrustedCertificate(
        string identity, bool isTrusted, string expectedName, string expectedWarning)
    {
        await using var stranger = TestAuthority.Create();
        using var certificate = (isTrusted ? authority : stranger).IssueCertificate(identity, host: "pd1.test");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;

        var check = NodeCertificateCheck.RunAsync(new(1, "127.0.0.1", port, 1), authority.CertificatePath, default);
        await using var stream = new SslStream(
            new NetworkStream(await listener.AcceptSocketAsync().WaitAsync(Eventually.Limit), ownsSocket: true));
        try
        {
            await stream.AuthenticateAsServerAsync(certificate).WaitAsync(Eventually.Limit);
        }
        catch (Exception failure) when (failure is IOException or AuthenticationException)
        {
            // The check closes the connection as soon as it has the certificate.
        }

        var (target, warning) = await check;
        target.CertificateName.Should().Be(expectedName);
        warning.Should().Contain(expectedWarning);
    }

    [Fact]
    public async Task Node_ThatIsDown_GetsAWarning()
    {
        var node = new ProxyTarget(1, "127.0.0.1", FreePorts.Take(), 1);

        var (target, warning) = await NodeCertificateCheck.RunAsync(node, authority.CertificatePath, default);

        target.Should().Be(node);
        warning.Should().ContainAll("could not be checked", "the DNS name 127.0.0.1");
    }

    private (ProxyTarget Target, string? Warning) Choose(string host, string dnsName)
    {
        using var certificate = authority.IssueCertificate(NodeIdentity, host: dnsName);
        return NodeCertificateCheck.ChooseName(new ProxyTarget(1, host, 6001, 8001), certificate);
    }
}
