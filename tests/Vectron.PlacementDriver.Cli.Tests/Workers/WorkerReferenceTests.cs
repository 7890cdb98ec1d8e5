using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

[Collection(SharedCluster.Name)]
public sealed partial class WorkerReferenceTests(ClusterFixture cluster)
{
    private static readonly WorkerInfo[] Workers =
    [
        new() { WorkerId = "1", GrpcAddress = "a:9190", RaftAddress = "a:9191", Metadata = { ["down"] = "disk lost" } },
        new() { WorkerId = "2", GrpcAddress = "a:9190", RaftAddress = "a:9191" },
        new() { WorkerId = "3", GrpcAddress = "127.0.0.1:9190", RaftAddress = "127.0.0.1:9191" },
        new() { WorkerId = "4", GrpcAddress = "127.0.0.1:19190", RaftAddress = "127.0.0.1:19191" },
        new() { WorkerId = "5", GrpcAddress = "[fd00::5]:9190", RaftAddress = "e.example:9191" },
    ];

    [Theory]
    [InlineData("localhost:9190", "3")]
    [InlineData("127.0.0.1:19191", "4")]
    [InlineData("[FD00:0::5]:9190", "5")]
    [InlineData("[fd00::5]", "5")]
    [InlineData("E.example.", "5")]
    public void FindId_OfAnAddressOrHost_ReturnsTheOnlyMatch(string text, string expected) => WorkerReference.FindId(Workers, text).Should().Be(expected);

    [Theory]
    [InlineData("a:9190", "'a:9190' matches 2 workers, so give the id: 1 at a:9190 (disk lost), 2 at a:9190")]
    [InlineData("localhost", "'localhost' matches 2 workers, so give the id: 3 at *, 4 at *")]
    [InlineData("e", "'e' is not a worker's id, address or host*")]
    public void FindId_WithoutExactlyOneMatch_SaysWhy(string text, string expected) =>
        FluentActions.Invoking(() => WorkerReference.FindId(Workers, text)).Should().Throw<UsageException>().WithMessage(expected);

    [Theory]
    [InlineData("worker drain {0} --dry-run")]
    [InlineData("workers undrain {0} --dry-run")]
    [InlineData("worker remove {0} --dry-run")]
    [InlineData("worker maintenance {0} 0 --dry-run")]
    [InlineData("worker disk-lost {0} --dry-run")]
    [InlineData("can-stop 1 {0}")]
    [InlineData("shards list --worker={0}")]
    [InlineData("history --worker {0} --subject WORKER")]
    [InlineData("explain 1 --worker {0}")]
    [InlineData("plan --drain {0} --down {0}")]
    [InlineData("moves start 1 --from {0} --to {0} --dry-run")]
    public async Task Run_WithAnAddress_BehavesAsWithTheId(string line)
    {
        var (byAddress, byId, unknown) = (await RunAsync("worker-2:9190"), await RunAsync("2"), await RunAsync("worker-2:1"));

        WithoutTimes(byAddress).Should().Be(WithoutTimes(byId));
        byId.Errors.Should().NotContain("usage:");
        unknown.ExitCode.Should().Be((int)ExitCode.NotFound);
        unknown.Errors.Should().StartWith("vectron-pd: no worker has the address 'worker-2:1'");

        Task<CliRun> RunAsync(string worker) => cluster.RunAsync(line.Replace("{0}", worker, StringComparison.Ordinal).Split(' '));
    }

    [Fact]
    public void EveryParameterThatTakesAWorker_AcceptsAnAddress()
    {
        var options = CommandPaths.All.Values.SelectMany(command => command.Options).Where(option => option.Name is "--worker" or "--from" or "--to" or "--drain" or "--down");
        var arguments = CommandPaths.All["worker"].Subcommands.Append(CommandPaths.All["can-stop"]).Select(command => command.Arguments[0]);

        options.Select(option => option.HelpName).Concat(arguments.Select(argument => argument.HelpName)).Should().AllBe(WorkerReference.HelpName);
    }

    private static string WithoutTimes(CliRun run) => DurationRegex().Replace(run.ToString(), "<time>");

    [GeneratedRegex(@"[0-9]+ (s|min)\b|revision [0-9]+")]
    private static partial Regex DurationRegex();
}
