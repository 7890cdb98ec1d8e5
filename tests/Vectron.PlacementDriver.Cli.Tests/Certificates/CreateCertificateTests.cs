using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Certificates;

/// <summary>Tests what <c>certs</c> creates. The manual's sessions use the files with nodes and with HAProxy.</summary>
public sealed class CreateCertificateTests : IDisposable
{
    private const string ClientUsage = "1.3.6.1.5.5.7.3.2";
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";

    private readonly CertsDirectory certs = new();

    public void Dispose() => certs.Dispose();

    [Fact]
    public async Task CreateNode_HostsWithAFinalDot_RemovesTheDot()
    {
        await certs.PrepareAsync("create-ca", "create-node 1 pd1.test. pd1.test *.pd.test.");

        CertificateFile.Read(certs["node-1.pem"]).Holder!.Hosts.Should().Equal("pd1.test", "*.pd.test");
        await certs.ShouldRefuseAsync("create-node 2 pd2..", ExitCode.WrongUsage, "must be one host name");
    }

    [Theory]
    [InlineData("table", "")]
    [InlineData("json", "-json")]
    public async Task Commands_MatchTheirGoldenFiles(string format, string suffix)
    {
        string[] lines =
        [
            "create-ca", "create-node 1 pd1.example.com fd00::1", "create-worker w1:9191 w2:9191",
            "create-gateway edge", "create-operator anna", "list", "renew",
        ];
        foreach (var line in lines)
        {
            var run = await certs.RunAsync($"{line} --output {format}");

            var masked = run with { Output = Mask(run.Output), Errors = Mask(run.Errors) };
            GoldenOutput.ShouldEqual($"certs-{line.Split(' ')[0]}{suffix}", masked, cluster: null);
        }

        string Mask(string text)
        {
            using var authority = X509Certificate2.CreateFromPem(File.ReadAllText(certs["ca.pem"]));
            return text.Replace(certs.FullName, "tls", StringComparison.Ordinal)
                .Replace(authority.Subject[^8..], "<random>", StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("create-node 2 pd2", "node-2.pem", "vectron://1/peer/2")]
    [InlineData("create-worker W1.lan:9191", "worker-W1.lan_9191.pem", "vectron://1/worker/W1.lan:9191")]
    [InlineData("create-worker [fd00::1]:9191", "worker-fd00__1_9191.pem", "vectron://1/worker/[fd00::1]:9191")]
    [InlineData("create-gateway edge --cluster-id 4294967297", "gateway-edge.pem", "vectron://4294967297/gateway/edge")]
    [InlineData("create-operator anna@ops", "operator-anna@ops.pem", "vectron://1/operator/anna@ops")]
    public async Task Create_WritesATrustedCertificateWithItsKey(string line, string file, string identity)
    {
        await certs.PrepareAsync("create-ca", line);

        using var certificate = certs.ReadWithKey(file);
        certs.IsTrusted(file).Should().BeTrue();
        Encoding.ASCII.GetString(certificate.Extensions["2.5.29.17"]!.RawData).Should().Contain(identity);
        certificate.GetECDsaPublicKey()!.ExportParameters(includePrivateParameters: false).Curve.Oid.Value
            .Should().Be(ECCurve.NamedCurves.nistP256.Oid.Value);
        var usages = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages;
        string[] expectedUsages = file == "node-2.pem" ? [ClientUsage, ServerUsage] : [ClientUsage];
        usages.Cast<Oid>().Select(usage => usage.Value).Should().BeEquivalentTo(expectedUsages);
    }

    [LinuxFact("checks file modes")]
    public async Task Keys_AreReadableOnlyByTheirOwner()
    {
        await certs.PrepareAsync(
            "create-ca", "create-gateway new replaced renewed", "create-gateway replaced --overwrite",
            $"renew {certs["gateway-renewed.pem"]}");

        var withKeys = Directory.GetFiles(certs.FullName)
            .Where(path => File.ReadAllText(path).Contains("PRIVATE KEY", StringComparison.Ordinal));
        withKeys.Should().HaveCount(4).And.AllSatisfy(
            path => new FileInfo(path).UnixFileMode.Should().Be(UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task CreateNode_WritesAnIpAddressAlsoAsADnsName_ForHaproxy()
    {
        await certs.PrepareAsync("create-ca", "create-node 1 pd1 PD1 *.pd.example.com 10.0.0.1 [fd00:0::1]");

        using var certificate = certs.ReadWithKey("node-1.pem");
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single();
        names.EnumerateDnsNames().Should().Equal("pd1", "*.pd.example.com", "10.0.0.1", "fd00::1");
        names.EnumerateIPAddresses().Should().Equal(IPAddress.Parse("10.0.0.1"), IPAddress.Parse("fd00::1"));
    }

    [Theory]
    [InlineData("create-node 0 pd", "id is 0")]
    [InlineData("create-node 1 pd1:6001", "without a port")]
    [InlineData("create-node 1 [::1]:6001", "without a port")]
    [InlineData("create-node 1 pd1,pd", "Separate hosts by spaces")]
    [InlineData("create-node 1 münchen", "in ASCII")]
    [InlineData("create-node 5 10.0.0.300", "'10.0.0.300' is not an IP address")]
    [InlineData("create-node 5 10.0.1", "'10.0.1' is not an IP address")]
    [InlineData("create-worker 10.0.0.300:9191", "'10.0.0.300' is not an IP address")]
    [InlineData("create-worker w1:9191 w2", "'w2' must be host:port")]
    [InlineData("create-gateway ../edge", "letters, digits")]
    [InlineData("create-gateway ..", "cannot be part of a URI")]
    [InlineData("create-gateway edge --force", "unknown option '--force'")]
    [InlineData("create-gateway a:1 a_1", "would share")]
    [InlineData("create-gateway edge --days 0", "--days is 0")]
    [InlineData("create-gateway edge --cluster-id 0", "--cluster-id is 0")]
    [InlineData("create-gateway edge --ca other.pem", "certs takes --dir")]
    [InlineData("create-gateway edge --ca-key missing.key", "the authority's key does not exist")]
    public async Task Create_WithAMistake_NamesItAndWritesNothing(string line, string message)
    {
        await certs.PrepareAsync("create-ca");

        await certs.ShouldRefuseAsync(line, ExitCode.WrongUsage, message);
    }

    [Theory]
    [InlineData("ca.pem")]
    [InlineData("ca.key")]
    public async Task CreateCa_WithEitherFileOfAnAuthority_IsRefused(string file)
    {
        await File.WriteAllTextAsync(certs[file], "an authority");

        await certs.ShouldRefuseAsync("create-ca", ExitCode.Refused, "never overwritten");
    }

    [Theory]
    [InlineData("ca.pem", true)]
    [InlineData("ca.pem", false)]
    [InlineData("ca.key", false)]
    public async Task HalfMadeAuthority_GetsTheSameAdviceFromEveryCommand(string file, bool isMissing)
    {
        const string advice = "move its files away and run it again";
        await certs.PrepareAsync("create-ca");
        await File.WriteAllTextAsync(certs[file], "");
        if (isMissing)
        {
            File.Delete(certs[file]);
        }

        await certs.ShouldRefuseAsync("create-ca", ExitCode.Refused, advice);
        await certs.ShouldRefuseAsync("create-gateway edge", ExitCode.WrongUsage, advice);
        await certs.ShouldRefuseAsync("renew", ExitCode.WrongUsage, advice);
    }

    [Fact]
    public async Task Create_TakesTheDirectorysCluster_AndRefusesToChooseAmongSeveral()
    {
        await certs.PrepareAsync("create-ca", "create-node 1 pd1 --cluster-id 7");

        (await certs.RunAsync("create-worker w1:9191")).Output.Should().Contain("vectron://7/worker/w1:9191");

        await certs.PrepareAsync("create-gateway edge --cluster-id 8");
        await certs.ShouldRefuseAsync("create-worker w2:9191", ExitCode.WrongUsage, "8, 7: give --cluster-id");
    }

    [Fact]
    public async Task Create_ReplacesAFileOnlyWhenAsked_AndNeverInPlace()
    {
        await certs.PrepareAsync("create-ca", "create-gateway edge");
        var oldText = await File.ReadAllTextAsync(certs["gateway-edge.pem"]);
        using var earlierReader = new StreamReader(certs["gateway-edge.pem"]);

        await certs.ShouldRefuseAsync("create-gateway new edge", ExitCode.Refused, "add --overwrite");
        await certs.PrepareAsync("create-gateway edge --overwrite");

        (await File.ReadAllTextAsync(certs["gateway-edge.pem"])).Should().NotBe(oldText);
        (await earlierReader.ReadToEndAsync()).Should().Be(oldText);
        Directory.GetFiles(certs.FullName).Should().HaveCount(3);
    }

    [Fact]
    public async Task Create_BeyondTheAuthoritysLife_WarnsAndExpiresWithIt()
    {
        await certs.PrepareAsync("create-ca --days 2");

        var run = await certs.RunAsync("create-gateway edge");

        run.Errors.Should().Contain("warning: the authority expires");
        using var authority = X509Certificate2.CreateFromPemFile(certs["ca.pem"], certs["ca.key"]);
        using var certificate = certs.ReadWithKey("gateway-edge.pem");
        certificate.NotAfter.Should().Be(authority.NotAfter);
    }

    [Fact]
    public async Task Create_WithAnExpiredAuthority_IsRefused()
    {
        Authority.Create(certs["ca.pem"], certs["ca.key"], TimeSpan.FromMinutes(-1), TimeProvider.System);

        await certs.ShouldRefuseAsync("create-gateway edge", ExitCode.Refused, "expired at");
    }

    [Fact]
    public async Task Create_WithAnotherAuthoritysKey_IsRefused()
    {
        using var other = new CertsDirectory();
        await other.PrepareAsync("create-ca");
        await certs.PrepareAsync("create-ca");

        await certs.ShouldRefuseAsync(
            $"create-gateway edge --ca-key {other["ca.key"]}", ExitCode.WrongUsage, "does not hold the unencrypted");
    }

    [Fact]
    public async Task Create_WithAnotherToolsRsaAuthorityInABundleFromWindows_Works()
    {
        await using var unrelated = TestAuthority.Create();
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=company", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var root = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(9));
        var bundle = $"\uFEFF{unrelated.CertificatePem}\n\uFEFF{root.ExportCertificatePem()}";
        await File.WriteAllTextAsync(certs["ca.pem"], bundle.ReplaceLineEndings("\r\n"));
        await File.WriteAllTextAsync(certs["ca.key"], key.ExportRSAPrivateKeyPem(), Encoding.Unicode);

        await certs.PrepareAsync("create-gateway edge", "renew");

        await File.WriteAllTextAsync(certs["ca.pem"], root.ExportCertificatePem());
        certs.IsTrusted("gateway-edge.pem").Should().BeTrue();
    }

    [Fact]
    public async Task Create_WithAnIntermediateAuthority_AppendsItsCertificate()
    {
        await certs.PrepareAsync($"create-ca --ca-key {certs["root.key"]}");
        using var root = X509Certificate2.CreateFromPemFile(certs["ca.pem"], certs["root.key"]);
        using var key = CertificateRequests.CreateKey();
        using var intermediate = CertificateRequests.ForAuthority(key).Create(root, root.NotBefore, root.NotAfter, [1]);
        await File.AppendAllTextAsync(certs["ca.pem"], intermediate.ExportCertificatePem());
        await File.WriteAllTextAsync(certs["ca.key"], key.ExportECPrivateKeyPem());

        await certs.PrepareAsync("create-gateway edge", "renew");

        await File.WriteAllTextAsync(certs["ca.pem"], root.ExportCertificatePem());
        certs.IsTrusted("gateway-edge.pem").Should().BeTrue();
        await certs.PrepareAsync("list");
    }
}
