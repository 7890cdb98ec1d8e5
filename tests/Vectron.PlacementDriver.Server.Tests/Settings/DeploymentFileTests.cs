using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>
/// The files that operators copy give each node valid settings, and follow <c>docs/start/connect.md</c>.
/// </summary>
public sealed partial class DeploymentFileTests
{
    [Theory]
    [InlineData("three-hosts.yml", "pd{0}.example.com", "")]
    [InlineData("kubernetes.yml", "vectron-pd-{0}.vectron-pd", ".search.svc.cluster.local")]
    public void Settings_OfEachNode_AreValid(string file, string hostFormat, string grpcDomain)
    {
        var yaml = Read($"docs/deploy/{file}").Replace("$(NAMESPACE)", "search", StringComparison.Ordinal);
        foreach (var node in new[] { "1", "2", "3" })
        {
            var options = ReadValidSettings(NodeNumberPlaceholderRegex().Replace(yaml, node));

            var host = hostFormat.Replace("{0}", node, StringComparison.Ordinal);
            options.RaftAdvertised.Host.Should().Be(host);
            options.GrpcAdvertised.Host.Should().Be(host + grpcDomain);
            options.BackupDirectory.Should().Be("/backups");
            options.Tls.Should().NotBeNull();
        }
    }

    [Fact]
    public void Settings_OfTheSystemdService_AreValid()
    {
        var block = Read("docs/start/installation.md").Split("```")
            .Single(text => text.Contains("VECTRON_PD_NODE_ID=", StringComparison.Ordinal));

        ReadValidSettings(block).GrpcAdvertised.Host.Should().Be("pd2");
    }

    [Theory]
    [InlineData("docs/deploy/three-hosts.yml")]
    [InlineData("docs/deploy/kubernetes.yml")]
    [InlineData("docs/deploy/cli.yml")]
    [InlineData("docs/deploy/rescue.yml")]
    [InlineData("docs/start/containers.md")]
    public void Images_HaveThisVersion(string path) =>
        ImageRegex().Matches(Read(path)).Select(match => match.Groups[1].Value).Distinct()
            .Should().Equal(typeof(SettingErrors).Assembly.GetName().Version!.ToString(3));

    [Theory]
    [InlineData("docs/deploy")]
    [InlineData("src/Vectron.PlacementDriver.Server/Packaging")]
    [InlineData("src/Vectron.PlacementDriver.Server/Monitoring")]
    public void Index_LinksToEveryFile(string folder) =>
        Read("docs/deploy/README.md").Should().ContainAll(
            Directory.GetFileSystemEntries(Path.Combine(Repository.Root, folder))
                .Select(path => $"{Path.GetFileName(path)})")
                .Where(link => !link.StartsWith('.')));

    [Fact]
    public void RepositoryComposeFile_BuildsItsImageInOneServiceOnly()
    {
        var compose = Read("docker-compose.yml").Split("\nservices:");

        compose[0].Should().NotContain("build:", "all nodes inherit these settings");
        compose[1].Split("build:").Should().HaveCount(2);
    }

    [Theory]
    [InlineData("docs/deploy/three-hosts.yml")]
    [InlineData("docs/deploy/kubernetes.yml")]
    public void FileForSeveralHosts_NeverAllowsPlainText(string path) =>
        Read(path).Should().NotContain(NodeSettings.Insecure.Variable);

    [Fact]
    public void Manifest_LimitsWhoReachesTheNodes() =>
        Read("docs/deploy/kubernetes.yml").Should().ContainAll("\nkind: NetworkPolicy", "vectron-pd-client");

    [Fact]
    public void Grafana_TakesNoPassword() =>
        Read("docker-compose.yml").Should()
            .ContainAll("GF_AUTH_BASIC_ENABLED: \"false\"", "GF_AUTH_DISABLE_LOGIN_FORM: \"true\"");

    private static string Read(string path) => File.ReadAllText(Path.Combine(Repository.Root, path));

    private static PlacementDriverOptions ReadValidSettings(string text)
    {
        var variables = EnvironmentVariableRegex().Matches(text)
            .DistinctBy(match => match.Groups[1].Value) // The node's come before the scrubber's.
            .ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);
        var errors = new SettingErrors();

        var options = TestSettingsReader.Read(
            errors, "", string.Join(' ', variables.Select(variable => $"{variable.Key}={variable.Value}")));

        errors.HasErrors.Should().BeFalse(errors.ToString());
        errors.Warnings.Concat(IgnoredSettings.FindInEnvironment(variables)).Should().BeEmpty();
        options.InitialMembers.Should().HaveCount(3);
        variables.Should().Contain("VECTRON_PD_STALE_ROUTES", "10m");
        return options;
    }

    [GeneratedRegex(@"/vectron-placementdriver:(\S+)")]
    private static partial Regex ImageRegex();

    [GeneratedRegex("""(VECTRON_\w+)(?:=|(?:,?\s+value)?: ")([^"\s]*)""")]
    private static partial Regex EnvironmentVariableRegex();

    [GeneratedRegex(@"\$\{NODE[^}]*\}|\$\(NODE\)")]
    private static partial Regex NodeNumberPlaceholderRegex();
}
