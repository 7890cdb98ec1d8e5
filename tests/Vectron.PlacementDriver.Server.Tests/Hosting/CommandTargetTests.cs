using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class CommandTargetTests
{
    [Theory]
    [InlineData("operator/anna", "tls-cert", false)]
    [InlineData("operator/anna", "tls-cert token-file", true)]
    [InlineData("operator/anna", "tls-ca", true)]
    [InlineData("peer/1", "tls-cert", true)]
    public async Task InheritedToken_YieldsOnlyToAGivenOperator(string identity, string flags, bool sendsToken)
    {
        await using var authority = TestAuthority.Create();
        var (certificate, key) = authority.IssueCertificateFiles("caller", $"vectron://1/{identity}");
        (Setting Setting, string Path)[] files =
        [
            (NodeSettings.TlsCa, authority.CertificatePath),
            (NodeSettings.TlsCert, certificate),
            (NodeSettings.TlsKey, key),
            (NodeSettings.TokenFile, authority.WriteFile("token", "secret")),
        ];
        var variables = files.ToDictionary(file => file.Setting.Variable, file => file.Path);
        var arguments = files.Where(file => flags.Contains(file.Setting.Flag, StringComparison.Ordinal))
            .Select(file => $"-{file.Setting.Flag}={file.Path}").ToArray();

        var target = CommandTarget.Read(CommandLine.Parse(arguments), new SettingErrors(), variables.GetValueOrDefault);

        target.CreateHeaders().Should().HaveCount(sendsToken ? 1 : 0);
    }
}
