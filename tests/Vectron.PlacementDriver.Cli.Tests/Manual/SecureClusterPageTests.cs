namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>Tests the advice of <c>secure-cluster.md</c> that is not in a fenced block.</summary>
public sealed class SecureClusterPageTests
{
    private const string Page = "secure-cluster.md";
    private const string Prefix = "VECTRON_PD_TLS_";

    // With one of them set, haproxy-config cannot reach the plain nodes.
    [Fact]
    public void WayBack_UnsetsEveryTlsVariableThatThePageExports()
    {
        var suffixes = CodeBlock.Find(Page, "export ").Text.Split(Prefix)[1..].Select(rest => rest.Split('=')[0]);

        CodeBlock.InlineCode.Should().Contain((Page, $"unset {Prefix}{{{string.Join(',', suffixes)}}}"));
    }
}
