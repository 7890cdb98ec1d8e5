using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Tests empty file names, which a script passes when its variable is not set.</summary>
[Collection(nameof(EnvironmentVariables))]
public sealed class EmptyPathTests
{
    [Theory]
    [InlineData("the file name", "restore", "", "--yes")]
    [InlineData("the file name", "backup", "")]
    [InlineData("the file name", "backup", "check", "")]
    [InlineData("the directory name", "backup", "list", "")]
    [InlineData("the file name after --ca", "backup", "list", ".", "--ca", "")]
    [InlineData("the file name after --cert", "backup", "list", ".", "--cert", "")]
    [InlineData("the file name after --key", "backup", "list", ".", "--key", "")]
    [InlineData("the file name after --token-file", "backup", "list", ".", "--token-file", "")]
    public async Task EmptyName_IsAUsageErrorThatSaysSo(string subject, params string[] arguments)
    {
        var run = await InProcessCli.RunAsync(arguments);

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain($"{subject} is empty");
    }

    [Fact]
    public void EmptyOption_TurnsOffItsVariable()
    {
        using var variables = new EnvironmentVariables();
        variables.Set("VECTRON_PD_TOKEN_FILE", "tom.token");

        var parsed = CommandTree.Build().Parse(["status", "--ca", "ca.pem", "--token-file", ""]);

        parsed.Errors.Should().BeEmpty();
        GlobalOptions.GetSecurity(parsed)!.TokenFile.Should().BeNull();
    }
}
