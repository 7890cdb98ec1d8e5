using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

public sealed class FileVerbsTests
{
    [Theory]
    [InlineData("backup", "create")]
    [InlineData("backup", "ls")]
    [InlineData("backup", "Status")]
    [InlineData("backup", "restore")]
    [InlineData("debug", "help")]
    public async Task Verb_IsNoFileName(string command, string verb)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var run = await fixture.RunAsync(command, verb);

        run.ExitCode.Should().Be(2, run.ToString());
        run.Errors.Should().Contain($"./{verb}");
        File.Exists(verb).Should().BeFalse();
    }

    [Theory]
    [InlineData("./ls")]
    [InlineData("status.jsonl")]
    [InlineData("nightly")]
    public void OtherName_IsAccepted(string path) =>
        FluentActions.Invoking(() => FileVerbs.ThrowIfVerb("backup", path)).Should().NotThrow();
}
