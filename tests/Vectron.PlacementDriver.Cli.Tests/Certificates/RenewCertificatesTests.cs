using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Certificates;

/// <summary>Tests <c>certs renew</c>, and how <c>certs list</c> shows what needs attention.</summary>
public sealed class RenewCertificatesTests : IDisposable
{
    private static readonly CertificateHolder Anna = CertificateHolder.ForClient(1, "operator", "anna");

    private readonly CertsDirectory certs = new();

    public void Dispose() => certs.Dispose();

    [Fact]
    public async Task Renew_KeepsTheNamesAndTheAuthority_ButChangesTheKeyAndTheExpiry()
    {
        await certs.PrepareAsync("create-ca", "create-node 1 pd1 10.0.0.1 --days 1 --cluster-id 7");
        var authorityPem = await File.ReadAllTextAsync(certs["ca.pem"]);
        using var old = certs.ReadWithKey("node-1.pem");

        await certs.PrepareAsync("renew --days 30");

        using var renewed = certs.ReadWithKey("node-1.pem");
        renewed.Extensions["2.5.29.17"]!.RawData.Should().Equal(old.Extensions["2.5.29.17"]!.RawData);
        renewed.GetPublicKey().Should().NotEqual(old.GetPublicKey());
        (renewed.NotAfter - renewed.NotBefore).Should().Be(TimeSpan.FromDays(30) + TimeSpan.FromHours(1));
        certs.IsTrusted("node-1.pem").Should().BeTrue();
        (await File.ReadAllTextAsync(certs["ca.pem"])).Should().Be(authorityPem);
    }

    [Fact]
    public async Task Renew_HostWithAFinalDot_RemovesTheDot()
    {
        await certs.PrepareAsync("create-ca");
        using var authority = Authority.Load(certs["ca.pem"], certs["ca.key"], TimeProvider.System);
        var holder = new CertificateHolder(1, "peer", "1", ["pd1.test."]);
        await File.WriteAllTextAsync(certs["node-1.pem"], authority.IssueWithNewKey(holder, TimeSpan.FromDays(1)));

        await certs.PrepareAsync("renew");

        CertificateFile.Read(certs["node-1.pem"]).Holder!.Hosts.Should().Equal("pd1.test");
    }

    [Fact]
    public async Task Renew_OneFileForAnotherCluster_ChangesOnlyThatIdentity()
    {
        await certs.PrepareAsync("create-ca", "create-gateway a b", $"renew {certs["gateway-b.pem"]} --cluster-id 2");

        (await certs.RunAsync("list")).Output.Should().ContainAll("vectron://1/gateway/a", "vectron://2/gateway/b");
    }

    [Fact]
    public async Task Renew_AnExpiredCertificateWithItsKeyInAnotherFile_KeepsThatKey()
    {
        await certs.PrepareAsync("create-ca");
        using var authority = Authority.Load(certs["ca.pem"], certs["ca.key"], TimeProvider.System);
        using var key = CertificateRequests.CreateKey();
        var expiredPem = authority.Issue(Anna, new PublicKey(key), TimeSpan.FromMinutes(-1));
        await File.WriteAllTextAsync(certs["anna.CRT"], expiredPem);
        await File.WriteAllTextAsync(certs["anna-key.pem"], key.ExportPkcs8PrivateKeyPem());
        var list = await certs.RunAsync("list");
        list.ExitCode.Should().Be((int)ExitCode.No);
        list.Output.Should().Match("*operator/anna*expired*");

        await certs.PrepareAsync("renew", "list");

        using var renewed = X509Certificate2.CreateFromPemFile(certs["anna.CRT"], certs["anna-key.pem"]);
        certs.IsTrusted("anna.CRT").Should().BeTrue();
    }

    [Fact]
    public async Task Renew_ACertificateOfAnotherAuthority_IsRefused()
    {
        await using var other = TestAuthority.Create();
        await certs.PrepareAsync("create-ca", "create-gateway edge");
        File.Copy(other.IssueCertificateFiles("anna", Anna.Identity).Certificate, certs["stranger.pem"]);

        await certs.ShouldRefuseAsync("renew", ExitCode.Refused, "stranger.pem was not signed by this authority");
    }

    [Fact]
    public async Task Renew_ACertificateThatOnlyNamesTheAuthority_IsRefused()
    {
        await certs.PrepareAsync("create-ca");
        using var root = X509Certificate2.CreateFromPemFile(certs["ca.pem"], certs["ca.key"]);
        using var key = CertificateRequests.CreateKey();
        using var forged = CertificateRequests.ForHolder(Anna, new PublicKey(key))
            .Create(root.SubjectName, X509SignatureGenerator.CreateForECDsa(key), root.NotBefore, root.NotAfter, [1]);
        await File.WriteAllTextAsync(certs["forged.pem"], forged.ExportCertificatePem());

        await certs.ShouldRefuseAsync("renew", ExitCode.Refused, "forged.pem was not signed by this authority");
        (await certs.RunAsync("list")).Output.Should().Contain("forged.pem was not signed");
    }

    [Fact]
    public async Task Renew_TheAuthority_IsRefused()
    {
        await certs.PrepareAsync("create-ca");

        await certs.ShouldRefuseAsync($"renew {certs["ca.pem"]}", ExitCode.Refused, "is not for a node");
    }

    [Fact]
    public async Task DamagedFile_IsNamedByList_AndStopsARenewal()
    {
        await certs.PrepareAsync("create-ca", "create-gateway a b");
        var text = await File.ReadAllTextAsync(certs["gateway-b.pem"]);
        await File.WriteAllTextAsync(certs["gateway-b.pem"], text[..99]);

        var list = await certs.RunAsync("list");

        list.ExitCode.Should().Be((int)ExitCode.No);
        list.Output.Should().ContainAll("vectron://1/gateway/a", "gateway-b.pem holds no intact certificate");
        await certs.ShouldRefuseAsync("renew", ExitCode.No, "gateway-b.pem holds no intact certificate");
    }

    [Fact]
    public async Task List_ACertificateWithAnothersKey_IsReported()
    {
        await certs.PrepareAsync("create-ca", "create-gateway a");
        using var certificate = certs.ReadWithKey("gateway-a.pem");
        using var key = CertificateRequests.CreateKey();
        await File.WriteAllTextAsync(
            certs["gateway-a.pem"], $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");

        var list = await certs.RunAsync("list");

        list.ExitCode.Should().Be((int)ExitCode.No);
        list.Output.Should().Contain("gateway-a.pem holds a key that is").And.NotContain("holds the key");
    }

    [Fact]
    public async Task List_AFileCutOffInsideTheKey_IsReported()
    {
        await certs.PrepareAsync("create-ca", "create-gateway a");
        var text = await File.ReadAllTextAsync(certs["gateway-a.pem"]);
        await File.WriteAllTextAsync(certs["gateway-a.pem"], text[..^60]);

        var list = await certs.RunAsync("list");

        list.ExitCode.Should().Be((int)ExitCode.No);
        list.Output.Should().Contain("gateway-a.pem is cut off").And.NotContain("holds the key");
    }

    [Fact]
    public async Task List_ACertificateOfAnotherAuthority_IsReportedUntilThatOneIsAppended()
    {
        using var other = new CertsDirectory();
        await other.PrepareAsync("create-ca", "create-gateway b");
        await certs.PrepareAsync("create-ca", "create-gateway a");
        File.Copy(other["gateway-b.pem"], certs["gateway-b.pem"]);

        var list = await certs.RunAsync("list");

        list.ExitCode.Should().Be((int)ExitCode.No);
        list.Output.Should().Contain("gateway-b.pem was not signed").And.NotContain("gateway-a.pem was not");
        await File.AppendAllTextAsync(certs["ca.pem"], await File.ReadAllTextAsync(other["ca.pem"]));
        await certs.PrepareAsync("list");
    }

    [Fact]
    public async Task List_WithoutTheAuthority_SaysThatNoSignatureWasChecked()
    {
        await certs.PrepareAsync("create-ca", "create-gateway a");
        File.Delete(certs["ca.pem"]);

        (await certs.RunAsync("list")).Errors.Should().Contain("no signature was checked");
    }

    [Fact]
    public Task List_AnEmptyDirectory_FindsNothing() =>
        certs.ShouldRefuseAsync("list", ExitCode.NotFound, "has no certificate");
}
