using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Cli.Tests.Takeover;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

[Collection(SharedCluster.Name)]
public sealed class CommandLineTests(ClusterFixture cluster)
{
    [Fact]
    public async Task Help_ListsEveryCommand() => GoldenOutput.ShouldEqual("help", await CliProcess.RunAsync("--help"), cluster);

    [Fact]
    public async Task Run_WithAnUnknownCommand_ExitsWithWrongUsage() =>
        (await CliProcess.RunAsync("nothing")).ExitCode.Should().Be((int)ExitCode.WrongUsage);

    [Fact]
    public async Task Run_WithAMisspeltOption_NamesTheOptionWithoutPrintingUsage()
    {
        var run = await InProcessCli.RunAsync("worker", "drain", "1", "--dry-rum");

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain("--dry-rum");
        run.Output.Should().NotContain("Usage:");
    }

    [Fact]
    public async Task Run_WithoutASubcommand_ListsTheSubcommands()
    {
        var run = await CliProcess.RunAsync("worker");

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain("a command is missing").And.Contain("undrain");
    }

    [Fact]
    public async Task Run_WithAnInvalidAddress_NamesTheAddress() => GoldenOutput.ShouldEqual(
        "wrong-address", await InProcessCli.RunAsync("status", "--address", "localhost"), cluster);

    [Fact]
    public async Task Run_WithNoDriverListening_ExitsWithUnreachable()
    {
        // Retry, because on a busy machine the 500 ms may pass before the first connection attempt.
        await Retry.UntilPassedAsync(async () =>
        {
            var run = await InProcessCli.RunAsync("status", "--address", "127.0.0.1:1", "--timeout", "500ms");

            run.ExitCode.Should().Be((int)ExitCode.Unreachable);
            run.Errors.Should().StartWith("vectron-pd: GetClusterStatus got no answer within 0.5 s")
                .And.Contain("127.0.0.1:1");
        });
    }

    [Fact]
    public async Task DryRun_DriverDoesNotSupportDryRuns_IsRefusedAndChangesNothing()
    {
        await using var olderDriver = await RecordedDriver.StartAsync(untilMs: 80_000);

        var run = await InProcessCli.RunAsync("worker", "drain", "1", "--dry-run", "--address", olderDriver.Address);

        run.ExitCode.Should().Be((int)ExitCode.Refused);
        run.Errors.Trim().Should().Be($"vectron-pd: {olderDriver.Address} does not support this call: it runs a different version, or this is not its gRPC address; nothing was changed");
    }

    [Theory]
    [InlineData("bash")]
    [InlineData("zsh")]
    [InlineData("fish")]
    public async Task Completion_ForEachShell_PrintsTheCompletionScript(string shell) => GoldenOutput.ShouldEqual(
        $"completion-{shell}", await InProcessCli.RunAsync("completion", shell), cluster);

    [Theory]
    [InlineData("settings get max_w", "max_workers")]
    [InlineData("settings set max_w", "max_workers=")]
    public async Task Suggest_PartialSettingName_GetsCompletionsFromTheDriver(string typedText, string expected)
    {
        var line = $"vectron-pd --address {cluster.Addresses} {typedText}";

        // Completion must not block the prompt, so it returns no suggestions if the driver is slow. Retry in that case.
        var run = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync($"[suggest:{line.Length}]", line), run => run.Output.Trim().Length > 0);

        run.Output.Split('\n', StringSplitOptions.TrimEntries).Should().Equal(expected, "");
    }

    [Theory]
    [InlineData("vectron-pd set", "settings")]
    [InlineData("vectron-pd settings ", "history")]
    [InlineData("vectron-pd status --out", "--output")]
    public async Task Suggest_UnfinishedLine_OffersTheExpectedCompletion(string line, string expected) =>
        (await CliProcess.RunAsync($"[suggest:{line.Length}]", line)).Output.Split('\n', StringSplitOptions.TrimEntries)
        .Should().Contain(expected);
}
