using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks that the shipped container names its version, and runs with as few privileges as possible.</summary>
public sealed class ContainerTests
{
    private static readonly string[] Dockerfile = File.ReadAllLines(Path.Combine(Repository.Root, "Dockerfile"));
    private static readonly string Compose = File.ReadAllText(Path.Combine(Repository.Root, "docker-compose.yml"));

    [Fact]
    public void Image_RunsAsAnUnprivilegedUser()
    {
        Dockerfile.Where(line => line.StartsWith("USER ", StringComparison.Ordinal)).Should().Equal("USER vectron");
        Dockerfile.SkipWhile(line => !line.StartsWith("USER ", StringComparison.Ordinal))
            .Should().NotContain(line => line.StartsWith("RUN ", StringComparison.Ordinal), "nothing should be installed after the USER instruction");
    }

    [Theory]
    [InlineData("hosts.md", "runAsUser: 99")]
    [InlineData("connect.md", "--user haproxy >haproxy.cfg")]
    public void ProxyOfTheManual_RunsAsAnUnprivilegedUser(string page, string setting) =>
        File.ReadAllText(Path.Combine(Repository.Root, "docs", page)).Should().Contain(setting);

    [Fact]
    public void Image_IsLabelledWithTheVersionOfTheSource()
    {
        var version = typeof(ContainerTests).Assembly.GetName().Version!.ToString(3);

        Dockerfile.Should().ContainMatch($"*org.opencontainers.image.version=\"{version}\"*");
    }

    [Fact]
    public void Image_ContainsNoSecrets() =>
        Dockerfile.Where(line => line.Contains("TOKEN", StringComparison.OrdinalIgnoreCase)
            || line.Contains("PASSWORD", StringComparison.OrdinalIgnoreCase)
            || line.Contains(".key", StringComparison.OrdinalIgnoreCase)).Should().BeEmpty();

    [Theory]
    [InlineData("  read_only: true\n")]
    [InlineData("  cap_drop:\n    - ALL\n")]
    [InlineData("    - no-new-privileges:true\n")]
    [InlineData("  mem_limit: ")]
    public void Compose_DropsThePrivilegesOfEveryNode(string expectedSetting)
    {
        Compose[..Compose.IndexOf("\nservices:", StringComparison.Ordinal)].Should().Contain(expectedSetting);
        Compose.Should().NotContain("privileged:").And.NotContain("cap_add").And.NotContain("user: root");
    }

    [Fact]
    public void Compose_PublishesPortsOnlyOnLoopback() => Compose.Split('\n')
        .SkipWhile(line => line != "services:")
        .Where(line => line.TrimStart().StartsWith("- ", StringComparison.Ordinal) && line.Count(c => c == ':') >= 2)
        .Where(line => !line.TrimStart().StartsWith("- ./", StringComparison.Ordinal)) // Skip volume mounts, which also contain colons.
        .Should().OnlyContain(line => line.TrimStart().StartsWith("- 127.0.0.1:", StringComparison.Ordinal));
}
