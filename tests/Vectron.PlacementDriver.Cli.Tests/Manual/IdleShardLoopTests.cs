using System.Diagnostics;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>Runs the manual's loop that writes to idle shards, with a <c>curl</c> that only prints its URL.</summary>
public sealed class IdleShardLoopTests
{
    private const string PointsUrl = "localhost:8080/v1/collections/docs/points/";

    // Of all shard counts up to 1,024, 335 needs the most ids for each shard.
    private static readonly int[] ShardCounts = [1, 2, 3, 16, 64, 335, 1024];

    [LinuxFact("runs a shell script")]
    public async Task Loop_DeletesAnIdInEveryShard()
    {
        foreach (var shardCount in ShardCounts)
        {
            var urls = await RunLoopAsync(shardCount);

            urls.Should().OnlyContain(url => url.StartsWith(PointsUrl, StringComparison.Ordinal));
            var hashes = urls.Select(url => KeyHash.Of(url.AsSpan(PointsUrl.Length))).ToArray();
            KeyRange.SplitWhole(shardCount).Where(range => !Array.Exists(hashes, range.Contains))
                .Should().BeEmpty("the loop must reach all {0} shards", shardCount);
        }
    }

    [LinuxFact("runs a shell script")]
    public async Task Loop_WhenCallsFail_GoesOnAndSaysSoAtTheEnd()
    {
        var lines = await RunLoopAsync(shardCount: 2, curlExitCode: 22);

        lines.Should().HaveCount(25).And.EndWith("24 calls failed, so some shards may still need a write");
    }

    private static async Task<string[]> RunLoopAsync(int shardCount, int curlExitCode = 0)
    {
        var loop = CodeBlock.Find("scheduling.md", "no-such-vector").Text
            .Replace("shards=16", $"shards={shardCount}", StringComparison.Ordinal);
        var script = $"curl() {{ echo \"${{@: -1}}\"; return {curlExitCode}; }}\n{loop}";

        var startInfo = new ProcessStartInfo("bash", ["-c", script]) { RedirectStandardOutput = true };
        using var shell = Process.Start(startInfo)!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();

        shell.ExitCode.Should().Be(0);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
