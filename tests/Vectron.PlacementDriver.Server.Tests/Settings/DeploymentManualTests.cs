using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>The Compose file and the Kubernetes manifest in <c>docs/hosts.md</c> give each node valid settings.</summary>
public sealed partial class DeploymentManualTests
{
    [Theory]
    [InlineData(0, "pd{0}.example.com", "pd{0}.example.com")]
    [InlineData(1, "vectron-pd-{0}.vectron-pd", "vectron-pd-{0}.vectron-pd.search.svc.cluster.local")]
    public void Settings_OfEachNode_AreReadWithoutErrorOrWarning(int yamlBlockIndex, string raftHostFormat, string grpcHostFormat)
    {
        var yaml = File.ReadAllText(Path.Combine(Repository.Root, "docs", "hosts.md"))
            .Split("```yaml")[yamlBlockIndex + 1];
        foreach (var node in new[] { "1", "2", "3" })
        {
            var variables = EnvironmentVariableRegex().Matches(yaml).ToDictionary(
                match => match.Groups[1].Value,
                match => NodeNumberPlaceholderRegex().Replace(match.Groups[2].Value, node).Replace("$(NAMESPACE)", "search", StringComparison.Ordinal));
            var errors = new SettingErrors();

            var options = TestSettingsReader.Read(errors, "", string.Join(' ', variables.Select(variable => $"{variable.Key}={variable.Value}")));

            errors.HasErrors.Should().BeFalse(errors.ToString());
            errors.Warnings.Concat(IgnoredSettings.FindInEnvironment(variables)).Should().BeEmpty();
            options.InitialMembers.Should().HaveCount(3);
            options.RaftAdvertised.Host.Should().Be(raftHostFormat.Replace("{0}", node, StringComparison.Ordinal));
            options.GrpcAdvertised.Host.Should().Be(grpcHostFormat.Replace("{0}", node, StringComparison.Ordinal));
            options.BackupDirectory.Should().Be("/backups");
        }
    }

    // With parallel pods, the controller's own rolling update stops a ready pod while another pod is down.
    [Fact]
    public void KubernetesManifest_ReplacesPodsOnlyThroughTheDisruptionBudget()
    {
        var manual = File.ReadAllText(Path.Combine(Repository.Root, "docs", "hosts.md"));

        manual.Split("```yaml")[2].Split("```")[0].Should().ContainAll("updateStrategy: {type: OnDelete}", "kind: PodDisruptionBudget", "maxUnavailable: 1", "unhealthyPodEvictionPolicy: AlwaysAllow");
        manual.Should().Contain("/eviction").And.NotContain("kubectl rollout", "that command needs a rolling update");
    }

    [Fact]
    public void RepositoryComposeFile_BuildsItsImageInOneServiceOnly()
    {
        var compose = File.ReadAllText(Path.Combine(Repository.Root, "docker-compose.yml")).Split("\nservices:");

        compose[0].Should().NotContain("build:", "all nodes inherit these settings");
        compose[1].Split("build:").Should().HaveCount(2);
    }

    [GeneratedRegex("""(VECTRON_\w+)(?:, value)?: "([^"]*)""")]
    private static partial Regex EnvironmentVariableRegex();

    [GeneratedRegex(@"\$\{NODE[^}]*\}|\$\(NODE\)")]
    private static partial Regex NodeNumberPlaceholderRegex();
}
