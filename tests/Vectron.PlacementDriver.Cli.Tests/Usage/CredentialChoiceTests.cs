using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Tests which token the CLI sends if it also has a certificate.</summary>
[Collection(nameof(EnvironmentVariables))]
public sealed class CredentialChoiceTests
{
    [Theory]
    [InlineData("operator/anna", "--cert FILE", null)]
    [InlineData("operator/anna", "--cert FILE --token-file given", "given")]
    [InlineData("operator/anna", "--token-file given", "given")]
    [InlineData("operator/anna", "", "inherited")]
    [InlineData("operator/anna", "--cert given", "inherited")]
    [InlineData("viewer/anna", "--cert FILE", null)]
    [InlineData("peer/1", "--cert FILE", "inherited")]
    [InlineData("gateway/operator", "--cert FILE", "inherited")]
    public async Task InheritedToken_YieldsOnlyToAGivenTokenOrOperator(string identity, string options, string? token)
    {
        await using var authority = TestAuthority.Create();
        var (certificate, key) = authority.IssueCertificateFiles("caller", $"vectron://1/{identity}");
        using var environment = new EnvironmentVariables();
        environment.Set("VECTRON_PD_TLS_CA", authority.CertificatePath);
        environment.Set("VECTRON_PD_TLS_CERT", certificate);
        environment.Set("VECTRON_PD_TLS_KEY", key);
        environment.Set("VECTRON_PD_TOKEN_FILE", authority.WriteFile("inherited", "a"));
        var line = $"status {options}"
            .Replace("given", $"\"{authority.WriteFile("given", "b")}\"", StringComparison.Ordinal)
            .Replace("FILE", $"\"{certificate}\"", StringComparison.Ordinal);

        Path.GetFileName(GlobalOptions.GetSecurity(CommandTree.Build().Parse(line))!.TokenFile).Should().Be(token);
    }
}
