using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>
/// Compares command output with a golden file, after masking everything that differs between runs. To rewrite the
/// files, run the tests with VECTRON_GOLDEN_DIR set to this project's Golden folder, and review the diff.
/// </summary>
internal static partial class GoldenOutput
{
    private static readonly string? RewriteDirectory = Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR");

    public static void ShouldEqual(string name, CliRun run, ClusterFixture? cluster, bool maskNumbers = false)
    {
        var actual = Normalize(run.ToString(), cluster, maskNumbers);
        if (RewriteDirectory is not null)
        {
            File.WriteAllText(Path.Combine(RewriteDirectory, $"{name}.txt"), actual);
            return;
        }

        actual.Should().Be(
            File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Golden", $"{name}.txt")), "the output must match Golden/{0}.txt", name);
    }

    private static string Normalize(string text, ClusterFixture? cluster, bool maskNumbers)
    {
        foreach (var node in cluster?.Nodes ?? [])
        {
            text = text.Replace(node.Addresses.Grpc, $"<clients-{node.NodeId}>", StringComparison.Ordinal)
                .Replace(node.Addresses.Raft, $"<nodes-{node.NodeId}>", StringComparison.Ordinal)
                .Replace($"port {node.Addresses.Http.Split(':')[1]}", $"port <http-{node.NodeId}>", StringComparison.Ordinal);
        }

        text = text.Replace($"{Environment.UserName}@{Environment.MachineName}", "<who>", StringComparison.Ordinal);
        text = VaryingNumberRegex().Replace(text, "$1<n>");
        text = TimeRegex().Replace(text, "<time>");
        text = VersionRegex().Replace(text, "<version>");
        text = UidRegex().Replace(text, "<uid>");
        text = AgeRegex().Replace(text, "<age>");
        text = ByteSizeRegex().Replace(text, "<bytes>");
        text = maskNumbers ? NumberRegex().Replace(text, "<n>") : text;
        text = RepeatedSpacesRegex().Replace(text, "  ");
        return TrailingWhitespaceRegex().Replace(HorizontalRuleRegex().Replace(text, "──"), "");
    }

    // These numbers vary with the timing of elections, of the scheduler, and of the nodes' address registrations.
    [GeneratedRegex("((?:node|revision|index|epoch|term|\"(?:leaderNodeId|term|revision|index|assignmentsEpoch|clockOffsetMs|lag)\":) +)-?[0-9]+")]
    private static partial Regex VaryingNumberRegex();

    [GeneratedRegex("[0-9a-f]{32}")]
    private static partial Regex UidRegex();

    [GeneratedRegex("[0-9]{4}-[0-9]{2}-[0-9]{2} [0-9:]{8}Z|(?<=UnixM?[sS]\": )[0-9]+")]
    private static partial Regex TimeRegex();

    [GeneratedRegex(@"[0-9]+\.[0-9]+\.[0-9]+(\+[0-9a-f.]+)?(?=[\s""])")]
    private static partial Regex VersionRegex();

    [GeneratedRegex(@"(?<= )(now|[0-9]+ [smhd])(?= )|(?<=AgoMs"": )[0-9]+")]
    private static partial Regex AgeRegex();

    [GeneratedRegex(@"[0-9.]+ [KMGTP]iB|(?<=[bB]ytes"": )[0-9]+")]
    private static partial Regex ByteSizeRegex();

    [GeneratedRegex(@"(?<![-\w])(?<!exit code )-?[0-9]+\b")]
    private static partial Regex NumberRegex();

    [GeneratedRegex("(?<=\\S) {2,}")]
    private static partial Regex RepeatedSpacesRegex();

    [GeneratedRegex("─{2,}")]
    private static partial Regex HorizontalRuleRegex();

    [GeneratedRegex("[ \r]+(?=\n|$)")]
    private static partial Regex TrailingWhitespaceRegex();
}
