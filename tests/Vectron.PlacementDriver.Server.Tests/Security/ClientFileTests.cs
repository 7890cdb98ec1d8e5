using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests that the client library reports unusable TLS and token files before the first call.</summary>
public sealed class ClientFileTests : IAsyncLifetime
{
    private readonly TestAuthority authority = TestAuthority.Create();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await authority.DisposeAsync();

    [Theory]
    [InlineData("")]
    [InlineData("not a certificate\n")]
    public void Constructor_InvalidCaFile_ThrowsWithTheFileName(string content) =>
        CreateClientAction(new ClientSecurity { CaFile = authority.WriteFile("empty.pem", content) })
            .Should().Throw<ArgumentException>().WithMessage("*empty.pem holds no certificate in PEM form");

    [Theory]
    [InlineData("")]
    [InlineData(" \n")]
    [InlineData("first\nsecond\n")]
    [InlineData("two words")]
    [InlineData("tökén")]
    public void Constructor_InvalidTokenFile_ThrowsWithTheFileName(string content) =>
        CreateClientAction(new ClientSecurity { CaFile = authority.CertificatePath, TokenFile = authority.WriteFile("some.token", content) })
            .Should().Throw<ArgumentException>().WithMessage("*some.token must hold one token*");

    [Fact]
    public void Constructor_KeyOfAnotherCertificate_ThrowsWithBothFileNames()
    {
        var (certificate, _) = authority.IssueCertificateFiles("anna", "vectron://1/operator/anna");
        var (_, key) = authority.IssueCertificateFiles("bert", "vectron://1/operator/bert");

        CreateClientAction(new ClientSecurity { CaFile = authority.CertificatePath, CertificateFile = certificate, KeyFile = key })
            .Should().Throw<ArgumentException>()
            .WithMessage("*bert.key does not hold the unencrypted private key of *anna.pem*");
    }

    [Theory]
    [InlineData("ca")]
    [InlineData("certificate")]
    [InlineData("key")]
    [InlineData("token")]
    public void Constructor_MissingFile_NamesTheOptionButNeitherThePathNorTheClass(string fileKind)
    {
        var (certificate, key) = authority.IssueCertificateFiles("anna", "vectron://1/operator/anna");
        var missingFile = Path.Combine(authority.Directory, "gone");

        CreateClientAction(new ClientSecurity
        {
            CaFile = fileKind == "ca" ? missingFile : authority.CertificatePath,
            CertificateFile = fileKind == "certificate" ? missingFile : certificate,
            KeyFile = fileKind == "key" ? missingFile : key,
            TokenFile = fileKind == "token" ? missingFile : null,
        }).Should().Throw<ArgumentException>().WithMessage($"{fileKind}File *no such file*")
            .Which.Message.Should().NotContainAny(missingFile, nameof(ClientSecurity));
    }

    private static Func<PlacementDriverClient> CreateClientAction(ClientSecurity security) =>
        () => new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = ["localhost:6001"], Security = security });
}
