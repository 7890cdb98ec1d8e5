namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Tests empty file names, which a script passes when its variable is not set.</summary>
public sealed class EmptyPathTests
{
    [Theory]
    [InlineData("the file name", "restore", "", "--yes")]
    [InlineData("the file name", "backup", "")]
    [InlineData("the file name", "backup", "check", "")]
    [InlineData("the directory name", "backup", "list", "")]
    public async Task EmptyName_IsAUsageErrorThatSaysSo(string subject, params string[] arguments)
    {
        var run = await InProcessCli.RunAsync(arguments);

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain($"{subject} is empty");
    }
}
