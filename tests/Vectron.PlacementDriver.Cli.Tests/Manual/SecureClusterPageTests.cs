namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>Tests the advice about TLS that is not in a fenced block.</summary>
public sealed class SecureClusterPageTests
{
    private const string Prefix = "VECTRON_PD_TLS_";

    // With one of them set, haproxy-config cannot reach the plain nodes.
    [Fact]
    public void WayBack_UnsetsEveryTlsVariableThatTheGuideExports()
    {
        var suffixes = CodeBlock.Find("secure-cluster.md", "export ").Text.Split(Prefix)[1..]
            .Select(rest => rest.Split('=')[0]);

        CodeBlock.InlineCode.Should().Contain(("certificates.md", $"unset {Prefix}{{{string.Join(',', suffixes)}}}"));
    }
}
