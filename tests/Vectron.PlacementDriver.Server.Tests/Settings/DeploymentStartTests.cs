using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>Starts a node with exactly the flags, variables and working directory of each deployment.</summary>
[Trait("Category", "Long")]
public sealed partial class DeploymentStartTests : IDisposable
{
    private const string ImageProgram = "/app/vectron-placementdriver";

    private static readonly string? ReasonToSkip =
        IsolatedNode.IsSupported() ? null : "needs Linux, 'ip' and permission to create namespaces";

    private readonly IsolatedNode node = new();

    public void Dispose() => node.Dispose();

    [IsolatedTheory]
    [InlineData(false, "docker-compose.yml")]
    [InlineData(true, "docker-compose.yml", "docs/deploy/compose-tls.yml")]
    [InlineData(true, "docs/deploy/three-hosts.yml")]
    [InlineData(false, "docs/deploy/three-hosts.yml", "docs/deploy/three-hosts-plain.yml")]
    [InlineData(true, "docs/deploy/kubernetes.yml")]
    [InlineData(false, "docs/deploy/kubernetes.yml", "docs/deploy/kubernetes-plain.yml")]
    public async Task Container_WithAndWithoutTls_StartsWithoutAWarning(bool usesTls, params string[] files)
    {
        string.Concat(files.Select(Read)).Should().NotMatchRegex(
            @"args:|working_?[dD]ir:|command: \[""?-\w", "this test would have to pass those on");
        var workingDirectory = ReadWords("Dockerfile", "WORKDIR ")[0];
        var variables = ReadVariables(["Dockerfile", .. files]);
        if (usesTls)
        {
            await WriteCredentialsAsync(variables);
        }

        AssertCleanStart(await node.RunAsync([ImageProgram], variables, workingDirectory));
    }

    [IsolatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Service_StartsWithoutAWarning(bool hasEnvironmentFile)
    {
        const string Unit = "src/Vectron.PlacementDriver.Server/Packaging/vectron-placementdriver.service";
        Read(Unit).Should().NotContain("WorkingDirectory=");
        var variables = hasEnvironmentFile ? ReadVariables(Unit, "docs/start/installation.md") : ReadVariables(Unit);

        AssertCleanStart(await node.RunAsync(ReadWords(Unit, "ExecStart="), variables, workingDirectory: "/"));
    }

    [IsolatedFact]
    public async Task Node_WithValuesThatLose_WarnsOnceOfEachAndShowsNoSecret()
    {
        node.WriteFile("/srv/appsettings.json", """{"PlacementDriver": {"MaxQueue": 7}}""");
        var variables = new Dictionary<string, string>
        {
            ["VECTRON_PD_BACKUP_DIR"] = "/old",
            ["VECTRON_PD_OTLP_ENDPOINT"] = "http://127.0.0.1:4317",
            ["OTEL_EXPORTER_OTLP_HEADERS"] = "Authorization: Bearer hunter2",
        };

        var lines = await node.RunAsync(
            [ImageProgram, "-data-dir", "/a", "-data-dir", "/b", "-backup-dir", "/new"], variables, "/srv");

        lines[^1].Should().Contain("data in").And.Contain("/b/node-1");
        lines.Should().NotContainMatch("*hunter2*");
        lines.Where(IsWarning).Should().SatisfyRespectively(
            line => line.Should().Contain("-data-dir is given more than once"),
            line => line.Should().Contain("VECTRON_PD_BACKUP_DIR is ignored"),
            line => line.Should().Contain("appsettings.json in the working directory is ignored"),
            line => line.Should().Contain("OTEL_EXPORTER_OTLP_HEADERS is ignored"));
    }

    private static void AssertCleanStart(List<string> lines)
    {
        lines.Should().Contain(line => IsolatedNode.IsStartLine(line));
        lines.Where(IsWarning).Where(line => !IsWaitForPeers(line)).Should().BeEmpty();
    }

    // Only one node of the cluster runs here, so it rightly warns of the others, before or after its start line.
    private static bool IsWaitForPeers(string line) => line.Contains("\"FirstStartWaits\"", StringComparison.Ordinal);

    // The JSON log gives a level only to lines that are not plain information.
    private static bool IsWarning(string line) => line.Contains("\"@l\":", StringComparison.Ordinal);

    private static string Read(string path) => File.ReadAllText(Path.Combine(Repository.Root, path));

    private static string[] ReadWords(string path, string prefix) => Read(path).Split('\n')
        .Last(line => line.StartsWith(prefix, StringComparison.Ordinal))[prefix.Length..].Split(' ');

    // A later file overrides an earlier one. Within a file, the first node comes before all other services.
    private static Dictionary<string, string> ReadVariables(params string[] paths)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in paths)
        {
            var text = PlaceholderRegex().Replace(Read(path), "1")
                .Replace("$(NAMESPACE)", "default", StringComparison.Ordinal);
            foreach (var match in VariableRegex().Matches(text).DistinctBy(match => match.Groups["name"].Value))
            {
                variables[match.Groups["name"].Value] = match.Groups["value"].Value;
            }
        }

        variables.Should().NotBeEmpty();
        return variables;
    }

    private async Task WriteCredentialsAsync(Dictionary<string, string> variables)
    {
        await using var authority = TestAuthority.Create();
        var host = variables["VECTRON_PD_ADVERTISE_GRPC_ADDR"].Split(':')[0];
        using var certificate = authority.IssueCertificate("vectron://1/peer/1", host: host);
        using var key = certificate.GetECDsaPrivateKey()!;
        var pem = $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
        node.WriteFile(variables["VECTRON_PD_TLS_CERT"], pem);
        node.WriteFile(variables["VECTRON_PD_TLS_CA"], authority.CertificatePem);
        if (variables.TryGetValue("VECTRON_PD_AUTH_TOKENS", out var tokens))
        {
            node.WriteFile(tokens, $"operator tom {new string('a', 64)}\n");
        }
    }

    // Matches NAME=value, NAME: value, and the name and value of a pod's variable. Comments do not count.
    [GeneratedRegex(
        """(?<!#.*)(?<name>VECTRON_\w+)(=|: |,?\s+value: )"?(?<value>[^"\s]*)""", RegexOptions.ExplicitCapture)]
    private static partial Regex VariableRegex();

    // The node's number, and the cluster's.
    [GeneratedRegex(@"\$\{(NODE|VECTRON_PD_CLUSTER_ID)[^}]*\}|\$\(NODE\)")]
    private static partial Regex PlaceholderRegex();

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class IsolatedFactAttribute : FactAttribute
    {
        public IsolatedFactAttribute() => Skip = ReasonToSkip;
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class IsolatedTheoryAttribute : TheoryAttribute
    {
        public IsolatedTheoryAttribute() => Skip = ReasonToSkip;
    }
}
