using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

/// <content>
/// Helpers that run commands and mask the output that varies between runs. If a helper is given no arguments for the
/// CLI, it uses <c>goldenName</c> as the command.
/// </content>
public sealed partial class CommandGoldenTests
{
    // Runs a command with --dry-run, checks its output, and asserts that the state did not change.
    private async Task CheckDryRunAsync(string goldenName, params string[] arguments)
    {
        var stateBefore = await DescribeStateAsync();
        await CheckTableAsync($"{goldenName}-dry-run", [.. arguments.Length == 0 ? [goldenName] : arguments, "--dry-run"]);
        (await DescribeStateAsync()).Should().Be(stateBefore, "{0} was a dry run", goldenName);
    }

    private async Task<string> DescribeStateAsync()
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. cluster.Addresses.Split(',')] });
        var picture = await client.GetPictureAsync(new WatchRequest());
        var scheduling = await client.Admin.GetSchedulingAsync(new GetSchedulingRequest());
        var members = await client.Admin.GetClusterStatusAsync();
        object[] state =
        [
            .. picture.Workers.Values, .. picture.Collections.Values, .. picture.Shards.Values, .. picture.Settings, scheduling.Value,
            members.Value.LeaderNodeId, .. members.Value.Nodes.Select(node => $"{node.NodeId} {node.Member}"),
        ];
        return string.Join('\n', state);
    }

    private async Task CheckTableAndJsonAsync(string goldenName, params string[] arguments)
    {
        await CheckTableAsync(goldenName, arguments);
        await CheckJsonAsync(goldenName, arguments);
    }

    private async Task CheckTableAsync(string goldenName, params string[] arguments) =>
        ShouldMatchGolden(goldenName, await cluster.RunAsync(arguments.Length == 0 ? [goldenName] : arguments));

    private async Task CheckJsonAsync(string goldenName, params string[] arguments) =>
        ShouldMatchGolden($"{goldenName}-json", await cluster.RunAsync([.. arguments.Length == 0 ? [goldenName] : arguments, "-o", "json"]));

    private void ShouldMatchGolden(string goldenName, CliRun run) => GoldenOutput.ShouldEqual(
        goldenName,
        run with { Output = MaskVaryingText(run.Output), Errors = MaskVaryingText(run.Errors) },
        cluster,
        maskNumbers: GoldensWithVaryingNumbers.Contains(goldenName.Replace("-json", "", StringComparison.Ordinal)));

    // Masks ports, the temporary directory and node roles, which differ between runs.
    private string MaskVaryingText(string text)
    {
        foreach (var node in addedNodes.Concat(cluster.Nodes))
        {
            text = text.Replace(node.Addresses.Grpc, "<clients>", StringComparison.Ordinal)
                .Replace(node.Addresses.Raft, "<nodes>", StringComparison.Ordinal);
        }

        return text.Replace("\"follower\"", "\"leader\"", StringComparison.Ordinal).Replace(directory, "<directory>", StringComparison.Ordinal);
    }
}
