using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks the manual's pods and commands for what a real Kubernetes cluster needs.</summary>
public sealed partial class KubernetesTests
{
    [Theory]
    [InlineData("deploy/kubernetes.yml", "kind: StatefulSet", 10001)]
    [InlineData("deploy/kubernetes.yml", "kind: Deployment", 10001)]
    [InlineData("deploy/cli.yml", "kind: Pod", 10001)]
    [InlineData("deploy/rescue.yml", "kind: Pod", 10001)]
    [InlineData("start/containers.md", "initContainers:", 99)]
    public void Pod_HasTheSettingsOfTheRestrictedSecurityLevel(string file, string marker, int user) =>
        ReadPart(file, marker).Should().ContainAll(
            "runAsNonRoot: true",
            $"runAsUser: {user}",
            "seccompProfile: {type: RuntimeDefault}",
            "allowPrivilegeEscalation: false",
            "capabilities: {drop: [ALL]}");

    // With the update strategy OnDelete, a later patch would not reach a pod that already exists.
    [Fact]
    public void Sidecar_HasItsCertificateFromTheStart()
    {
        ReadPart("start/containers.md", "initContainers:").Should().ContainAll(
            "mountPath: /tls/proxy.pem", "mountPath: /tls/ca.pem", "name: POD", "secretName: vectron-pd-worker");
        Read("start/containers.md").Should().NotContain("kubectl patch statefulset workers");
    }

    [Fact]
    public void BackupsInContainers_GoToStandardOutput() =>
        Repository.GetFiles("docs", "*.md")
            .SelectMany(page => BackupInContainerRegex().Matches(File.ReadAllText(page)))
            .Select(match => match.Groups["file"].Value)
            .Should().NotBeEmpty().And.AllBe("-");

    // With TLS, a node's container has no operator's certificate.
    [Fact]
    public void Commands_AvoidTheContainersOfNodes() =>
        Repository.GetFiles("docs", "*.md").SelectMany(File.ReadLines)
            .Should().NotContain(line => CommandInNodeRegex().IsMatch(line));

    // The scrubber's role allows no other change than its own.
    [Fact]
    public void Commands_AvoidTheContainerOfTheScrubber() =>
        Repository.GetFiles("docs", "*.md").SelectMany(File.ReadLines)
            .Should().NotContain(line => CommandInScrubberRegex().IsMatch(line));

    private static string Read(string file) =>
        File.ReadAllText(Path.Combine(Repository.Root, "docs", file)).ReplaceLineEndings("\n");

    // Returns the YAML document or the fenced block that contains the marker.
    private static string ReadPart(string file, string marker) => Read(file)
        .Split(["\n---\n", "```"], StringSplitOptions.None)
        .Single(part => part.Contains(marker, StringComparison.Ordinal));

    [GeneratedRegex(@"(?: exec [^`\n]*vectron-|[\s`])pd backup (?!list |check )(?<file>\S+)")]
    private static partial Regex BackupInContainerRegex();

    [GeneratedRegex(@" exec (?:-\w )?(?:vectron-pd-\d --|pd|\$node) vectron-pd ")]
    private static partial Regex CommandInNodeRegex();

    [GeneratedRegex(@"(?:compose (?:run|exec)|kubectl exec) (?:-\S+ )*(?:deploy/vectron-pd-)?scrub\b")]
    private static partial Regex CommandInScrubberRegex();
}
