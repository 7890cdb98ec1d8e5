using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>The client library reports unusable TLS and token files before the first call.</summary>
public sealed class ClientFileTests : IAsyncLifetime
{
    private readonly TestAuthority authority = TestAuthority.Create();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await authority.DisposeAsync();

    [Theory]
    [InlineData("")]
    [InlineData("not a certificate\n")]
    public void NewClient_WithAnInvalidCaFile_NamesTheFile(string content) =>
        ClientCreation(new ClientSecurity { CaFile = authority.Write("empty.pem", content) })
            .Should().Throw<ArgumentException>().WithMessage("*empty.pem holds no certificate in PEM form");

    [Theory]
    [InlineData("")]
    [InlineData(" \n")]
    [InlineData("first\nsecond\n")]
    [InlineData("two words")]
    [InlineData("tökén")]
    public void NewClient_WithAnInvalidTokenFile_NamesTheFile(string content) =>
        ClientCreation(new ClientSecurity { CaFile = authority.File, TokenFile = authority.Write("some.token", content) })
            .Should().Throw<ArgumentException>().WithMessage("*some.token must hold one token*");

    [Fact]
    public void NewClient_WithTheKeyOfAnotherCertificate_NamesBothFiles()
    {
        var (certificate, _) = authority.Issue("anna", "vectron://1/operator/anna");
        var (_, key) = authority.Issue("bert", "vectron://1/operator/bert");

        ClientCreation(new ClientSecurity { CaFile = authority.File, CertificateFile = certificate, KeyFile = key })
            .Should().Throw<ArgumentException>().WithMessage("*bert.key does not hold the unencrypted private key of *anna.pem: *");
    }

    [Theory]
    [InlineData("ca")]
    [InlineData("certificate")]
    [InlineData("key")]
    [InlineData("token")]
    public void NewClient_WithAMissingFile_NamesTheFileAndNoDotNetType(string fileKind)
    {
        var (certificate, key) = authority.Issue("anna", "vectron://1/operator/anna");
        var missingFile = Path.Combine(authority.Directory, "gone");

        ClientCreation(new ClientSecurity
        {
            CaFile = fileKind == "ca" ? missingFile : authority.File,
            CertificateFile = fileKind == "certificate" ? missingFile : certificate,
            KeyFile = fileKind == "key" ? missingFile : key,
            TokenFile = fileKind == "token" ? missingFile : null,
        }).Should().Throw<ArgumentException>().Which.Message.Should().Contain(missingFile).And.NotContain(nameof(ClientSecurity));
    }

    private static Func<PlacementDriverClient> ClientCreation(ClientSecurity security) =>
        () => new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = ["localhost:6001"], Security = security });
}
