using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests which certificate, key and token files are accepted, at startup and on reload.</summary>
public sealed class CredentialsTests : IAsyncLifetime
{
    private static readonly string TokenHash = new('a', 64);

    private TestAuthority authority = null!;

    public Task InitializeAsync()
    {
        authority = TestAuthority.Create();
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await authority.DisposeAsync();

    [Fact]
    public void Open_WithoutTls_ReturnsNoCredentials() => Credentials.Open(CreateOptions() with { Tls = null }).Should().BeNull();

    [Theory]
    [InlineData("pd1.test", "PD1.test", null)]
    [InlineData("pd1.test.", "pd1.test", null)]
    [InlineData("pd_1", "pd_1", null)]
    [InlineData("pd1.example.test", "*.example.test", null)]
    [InlineData("127.0.0.1", "pd1.test", null)]
    [InlineData("10.0.0.1", "pd1.test", "10.0.0.1")]
    [InlineData("pd1.test", "pd2.test", "pd1.test")]
    [InlineData("pd1.test", "pd1.test.", "pd1.test")]
    public void Open_NoticesAMissingAdvertisedHost(string advertised, string certified, string? expected)
    {
        var options = CreateOptions() with { GrpcAdvertised = new HostPort(advertised, 1) };
        using var certificate = authority.IssueCertificate("vectron://1/peer/1", host: certified);
        authority.WriteFile("node.pem", certificate.ExportCertificatePem());
        authority.WriteFile("node.key", certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());

        Credentials.Open(options)!.Current.MissingHost.Should().Be(expected);
    }

    [Fact]
    public void Refresh_UnchangedFiles_ChangesNothing()
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;

        credentials.Refresh().Should().BeFalse();

        credentials.Current.Should().BeSameAs(before);
    }

    [Fact]
    public void Refresh_ChangedFiles_LoadsTheNewCertificateAndTokens()
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;
        IssueNodeCertificate();
        authority.WriteFile("tokens", $"operator anna {TokenHash}\n");

        credentials.Refresh().Should().BeTrue();

        before.Superseded.IsCompleted.Should().BeTrue("connections that use the old credentials are closed");
        credentials.Current.Superseded.IsCompleted.Should().BeFalse();
        credentials.Current.Tls.Certificate.SerialNumber.Should().NotBe(before.Tls.Certificate.SerialNumber);
        credentials.Tokens.Count.Should().Be(1);
    }

    [Fact]
    public void Refresh_OnlyNewTokens_KeepsTheConnections()
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;
        authority.WriteFile("tokens", $"operator anna {TokenHash}\n");

        credentials.Refresh().Should().BeTrue();

        credentials.Tokens.Count.Should().Be(1);
        credentials.Current.Should().BeSameAs(before);
        before.Superseded.IsCompleted.Should().BeFalse();
    }

    [Theory]
    [InlineData("tokens", "a list of tokens may have at most 16 MiB")]
    [InlineData("node.pem", "may have at most 4 MiB")]
    [InlineData("node.key", "may have at most 4 MiB")]
    public void Refresh_HugeFile_NamesItAndKeepsTheOldCredentials(string name, string limit)
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;
        using (var file = File.OpenWrite(authority.WriteFile(name, "")))
        {
            file.SetLength(60_000_000);
        }

        credentials.Invoking(subject => subject.Refresh()).Should().Throw<CredentialException>()
            .WithMessage($"*{name} is too large*{limit}");

        credentials.Current.Should().BeSameAs(before);
    }

    [Fact]
    public void Refresh_ServerOnlyCertificate_KeepsTheOldCredentials()
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;
        IssueServerOnlyCertificate();

        credentials.Invoking(subject => subject.Refresh()).Should().Throw<CredentialException>().WithMessage("*node.pem cannot be used*serverAuth and clientAuth");

        credentials.Current.Should().BeSameAs(before);
    }

    [Fact]
    public void Open_ServerOnlyCertificate_IsRefusedExceptForASingleNode()
    {
        var singleNodeOptions = CreateOptions();
        var threeNodeOptions = singleNodeOptions with { InitialMembers = [.. Enumerable.Range(1, 3).Select(id => new Member((ulong)id, new HostPort("localhost", id)))] };
        IssueServerOnlyCertificate();

        FluentActions.Invoking(() => Credentials.Open(threeNodeOptions)).Should().Throw<CredentialException>().WithMessage("*serverAuth and clientAuth");
        var credentials = Credentials.Open(singleNodeOptions)!;
        IssueServerOnlyCertificate();
        credentials.Refresh().Should().BeTrue();
    }

    [Theory]
    [InlineData("elsewhere.test", "nistP256", "does not cover the host localhost")]
    [InlineData("localhost", "secp256k1", "a TLS handshake with it fails")]
    public void Refresh_CertificateThatWouldBreakConnections_KeepsTheOldCredentials(string host, string curve, string reason)
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;
        using var certificate = authority.IssueCertificate("vectron://1/peer/1", host: host, curve: ECCurve.CreateFromFriendlyName(curve));
        WriteNodeCertificate(certificate);

        credentials.Invoking(subject => subject.Refresh()).Should().Throw<CredentialException>().WithMessage($"*{reason}*");

        credentials.Current.Should().BeSameAs(before);
    }

    [Fact]
    public void Refresh_CertificateThatDoesNotMatchItsKey_KeepsTheOldCredentialsAndThrowsOnce()
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;
        authority.IssueCertificateFiles("other", "vectron://1/peer/1");
        authority.WriteFile("node.pem", File.ReadAllText(Path.Combine(authority.Directory, "other.pem")));
        authority.WriteFile("tokens", $"operator anna {TokenHash}\n");

        credentials.Invoking(current => current.Refresh()).Should().Throw<CredentialException>()
            .Which.Message.Should().Contain("node.key does not hold the unencrypted private key of").And.Contain("node.pem");
        credentials.Refresh().Should().BeFalse();
        credentials.Current.Should().BeSameAs(before);

        IssueNodeCertificate();
        credentials.Refresh().Should().BeTrue();
        credentials.Tokens.Count.Should().Be(1);
    }

    [Fact]
    public void Files_ThatDoNotExist_AreNamedOnlyByTheirSettings()
    {
        const string Secret = "Unmasked-Retail7";
        var (certificate, key) = authority.IssueCertificateFiles("anna", "vectron://1/operator/anna");
        var readers = new Dictionary<string, Action>(StringComparer.Ordinal)
        {
            ["-tls-cert"] = () => TlsMaterial.ReadContext(Secret, key, []),
            ["-tls-key"] = () => TlsMaterial.ReadContext(certificate, Secret, []),
            ["-tls-ca"] = () => TrustedAuthorities.Load(Secret),
            ["-token-file"] = () => ClientTls.ReadToken(Secret),
        };

        readers.Should().AllSatisfy(reader => reader.Value.Should().Throw<CredentialException>()
            .WithMessage($"{reader.Key} *no such file*").Which.ToString().Should().NotContain(Secret));
    }

    [Fact]
    public void Refresh_MissingFile_KeepsTheOldCredentials()
    {
        var credentials = OpenCredentials();
        var before = credentials.Current;
        File.Delete(Path.Combine(authority.Directory, "ca.pem"));

        credentials.Invoking(current => current.Refresh()).Should().Throw<CredentialException>()
            .WithMessage("-tls-ca *no such file*");

        credentials.Current.Should().BeSameAs(before);
    }

    [Theory]
    [InlineData("vectron://1/peer/2", "node.pem is for peer/2, but must be for vectron://1/peer/1")]
    [InlineData("vectron://1/operator/anna", "node.pem is for operator/anna, but must be for vectron://1/peer/1")]
    [InlineData("vectron://9/peer/1", "node.pem cannot be used: the certificate 'CN=vectron test' * in cluster 9, but this is cluster 1")]
    [InlineData(null, "node.pem cannot be used: * has 0 subject alternative names of the form *")]
    public void Open_WithACertificateForAnotherIdentity_IsRefused(string? uri, string expected)
    {
        var options = CreateOptions();
        authority.IssueCertificateFiles("node", uri);

        FluentActions.Invoking(() => Credentials.Open(options)).Should().Throw<CredentialException>().WithMessage("*" + expected);
    }

    [Fact]
    public void Open_WithAnExpiredCertificate_IsRefused()
    {
        var options = CreateOptions();
        authority.IssueCertificateFiles("node", "vectron://1/peer/1", DateTimeOffset.UtcNow.AddDays(-1));

        FluentActions.Invoking(() => Credentials.Open(options)).Should().Throw<CredentialException>()
            .WithMessage("*node.pem cannot be used: * is valid from * to * only");
    }

    // A certificate is rejected once its authority expires, even if the certificate itself is still valid. If the
    // authority's certificate was renewed, the authority expires at the later of its two expiry times.
    [Theory]
    [InlineData(3, 10, null, 3)]
    [InlineData(30, 10, null, 10)]
    [InlineData(3, 10, 20, 10)]
    [InlineData(3, 10, 5, 5)]
    public async Task CertificateExpiry_IsTheEarliestExpiryInTheChain(int authorityDays, int certificateDays, int? renewedAuthorityDays, int expectedDays)
    {
        await authority.DisposeAsync();
        var now = DateTimeOffset.UtcNow;
        authority = TestAuthority.Create(now.AddDays(authorityDays));
        var options = CreateOptions();
        var renewedAuthorityPem = renewedAuthorityDays is { } days ? authority.Renew(now.AddDays(days)) : "";
        authority.WriteFile("ca.pem", authority.CertificatePem + "\n" + renewedAuthorityPem);
        authority.IssueCertificateFiles("node", "vectron://1/peer/1", now.AddDays(certificateDays));

        Credentials.Open(options)!.Current.Tls.CertificateExpiry.Should().BeCloseTo(now.AddDays(expectedDays), TimeSpan.FromSeconds(2));
    }

    [Theory]
    [InlineData("node.pem", "nothing", "node.pem holds no certificate in PEM form")]
    [InlineData("ca.pem", "", "ca.pem holds no certificate in PEM form")]
    [InlineData("node.key", "nothing", "node.key does not hold the unencrypted private key of *")]
    [InlineData("node.key", "", "node.key is empty, but must hold the private key of *")]
    [InlineData("tokens", "operator anna", "tokens line 1 must be ROLE NAME SHA256 *")]
    public void Open_WithAnUnusableFile_ThrowsWithTheFileName(string file, string content, string expected)
    {
        var options = CreateOptions();
        authority.WriteFile(file, content);

        FluentActions.Invoking(() => Credentials.Open(options)).Should().Throw<CredentialException>().WithMessage("*" + expected);
    }

    [Fact]
    public void Open_WithAnEd25519Key_NamesTheAlgorithm()
    {
        var options = CreateOptions();
        using var issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var key = new PublicKey(new Oid("1.3.101.112"), parameters: null, new AsnEncodedData(new byte[32]));
        var name = new X500DistinguishedName("CN=node");
        var start = DateTimeOffset.UnixEpoch;
        using var certificate = new CertificateRequest(name, key, HashAlgorithmName.SHA256)
            .Create(name, X509SignatureGenerator.CreateForECDsa(issuerKey), start, start.AddYears(70), [1]);
        authority.WriteFile("node.pem", certificate.ExportCertificatePem());

        FluentActions.Invoking(() => Credentials.Open(options)).Should().Throw<CredentialException>()
            .WithMessage("*node.pem has a key of the algorithm Ed25519, which is not supported*");
    }

    [Theory]
    [InlineData("peer 1 HASH")]
    [InlineData("root anna HASH")]
    [InlineData("operator an/na HASH")]
    [InlineData("operator anna abc")]
    [InlineData("operator anna HASH more")]
    [InlineData("# comment\noperator anna zz")]
    public void ParseTokens_MalformedLine_IsRefusedWithoutEchoingTheHash(string text)
    {
        var secret = new string('b', 64);

        FluentActions.Invoking(() => ParseTokens(text.Replace("HASH", secret, StringComparison.Ordinal)))
            .Should().Throw<CredentialException>().Which.Message.Should().StartWith("tokens line").And.NotContain(secret);
    }

    // If the command that generates a token fails, it leaves an empty file, which an operator might hash by mistake.
    [Theory]
    [InlineData("")]
    [InlineData("\n")]
    public void ParseTokens_HashOfAnEmptyToken_IsRefused(string content)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)));

        FluentActions.Invoking(() => ParseTokens($"operator tom {hash}"))
            .Should().Throw<CredentialException>().WithMessage("tokens line 1 has the hash of an empty token for operator/tom: *");
    }

    [Theory]
    [InlineData("\r")]
    [InlineData("\r\n")]
    [InlineData("\n\uFEFF")]
    public void ParseTokens_AnyLineEnding_ReadsAndCountsEveryLine(string lineEnding)
    {
        var text = $"# operators{lineEnding}operator anna {TokenHash}{lineEnding}";

        ParseTokens(text).Count.Should().Be(1);
        FluentActions.Invoking(() => ParseTokens(text + "wrong"))
            .Should().Throw<CredentialException>().WithMessage("tokens line 3 *");
    }

    [Fact]
    public void ParseTokens_DuplicateHash_IsRefused() =>
        FluentActions
            .Invoking(() => ParseTokens($"operator anna {TokenHash}\nworker w:1 {TokenHash.ToUpperInvariant()}"))
            .Should().Throw<CredentialException>().WithMessage("tokens line 2 repeats *");

    [Theory]
    [InlineData("vectron://1/worker/w1.test:9191", 1, "worker/w1.test:9191")]
    [InlineData("vectron://18446744073709551615/gateway/edge", ulong.MaxValue, "gateway/edge")]
    [InlineData("vectron://1/worker/[::1]:9191", 1, "worker/[::1]:9191")]
    public void ParseIdentity_WellFormedUri_Succeeds(string uri, ulong expectedClusterId, string expected)
    {
        Identity.TryParse(uri, out var clusterId, out var identity).Should().BeTrue();

        clusterId.Should().Be(expectedClusterId);
        identity!.ToString().Should().Be(expected);
    }

    [Theory]
    [InlineData("https://1/worker/a")]
    [InlineData("vectron://1/worker")]
    [InlineData("vectron://1/worker/")]
    [InlineData("vectron://1/worker/a/b")]
    [InlineData("vectron://one/worker/a")]
    [InlineData("vectron://1/Worker/a")]
    [InlineData("vectron://1/anyone/a")]
    [InlineData("vectron://1/worker, gateway/a")]
    [InlineData("vectron://1/worker/a%2fb")]
    public void ParseIdentity_MalformedUri_Fails(string uri) => Identity.TryParse(uri, out _, out _).Should().BeFalse();

    private Credentials OpenCredentials() => Credentials.Open(CreateOptions())!;

    private void IssueNodeCertificate() => authority.IssueCertificateFiles("node", "vectron://1/peer/1");

    // Issues a certificate that is valid for server authentication, but not for client authentication.
    private void IssueServerOnlyCertificate()
    {
        using var certificate = authority.IssueCertificate("vectron://1/peer/1", usages: [CertificateValidator.ServerAuthentication]);
        WriteNodeCertificate(certificate);
    }

    private void WriteNodeCertificate(X509Certificate2 certificate)
    {
        authority.WriteFile("node.key", certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        authority.WriteFile("node.pem", certificate.ExportCertificatePem());
    }

    private PlacementDriverOptions CreateOptions()
    {
        IssueNodeCertificate();
        var address = new HostPort("localhost", 1);
        return new PlacementDriverOptions
        {
            GrpcListen = address,
            RaftListen = address,
            HttpListen = null,
            GrpcAdvertised = address,
            RaftAdvertised = address,
            NodeId = 1,
            ClusterId = 1,
            InitialMembers = [new Member(1, address)],
            DataDirectory = "unused",
            Tls = new TlsFiles(GetFilePath("node.pem"), GetFilePath("node.key"), GetFilePath("ca.pem")),
            AuthTokensFile = authority.WriteFile("tokens", "# none yet\n"),
        };
    }

    private string GetFilePath(string name) => Path.Combine(authority.Directory, name);

    private TokenList ParseTokens(string text) =>
        TokenList.Parse("tokens", FileSizeLimit.TokenList.ReadLines(authority.WriteFile("parsed", text)));
}
