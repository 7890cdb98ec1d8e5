using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks that the shipped container names its version, and exposes no secret and no port.</summary>
public sealed class ContainerTests
{
    private static readonly string[] Dockerfile = File.ReadAllLines(Path.Combine(Repository.Root, "Dockerfile"));
    private static readonly string Compose = File.ReadAllText(Path.Combine(Repository.Root, "docker-compose.yml"));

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

    [Fact]
    public void Compose_PublishesPortsOnlyOnLoopback() => Compose.Split('\n')
        .SkipWhile(line => line != "services:")
        .Where(line => line.TrimStart().StartsWith("- ", StringComparison.Ordinal) && line.Count(c => c == ':') >= 2)
        .Where(line => !line.TrimStart().StartsWith("- ./", StringComparison.Ordinal)) // Skip volume mounts, which also contain colons.
        .Should().OnlyContain(line => line.TrimStart().StartsWith("- 127.0.0.1:", StringComparison.Ordinal));
}
