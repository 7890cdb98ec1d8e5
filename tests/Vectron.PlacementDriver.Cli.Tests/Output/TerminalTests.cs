using Spectre.Console;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

[Collection(nameof(EnvironmentVariables))]
public sealed class TerminalTests
{
    [Theory]
    [InlineData("APPVEYOR", "True")]
    [InlineData("bamboo_buildNumber", "1")]
    [InlineData("BITBUCKET_COMMIT", "1")]
    [InlineData("BITRISE_BUILD_URL", "build")]
    [InlineData("BuildRunner", "MyGet")]
    [InlineData("CI_SERVER", "yes")]
    [InlineData("ContinuaCI.Version", "1")]
    [InlineData("GITHUB_ACTIONS", "true")]
    [InlineData("GO_SERVER_URL", "server")]
    [InlineData("JENKINS_URL", "server")]
    [InlineData("TEAMCITY_VERSION", "1")]
    [InlineData("TF_BUILD", "True")]
    [InlineData("TRAVIS", "true")]
    public void RedirectedOutput_InACiService_IsPlainText(string variable, string value)
    {
        using var environment = new EnvironmentVariables();
        environment.Set("TERM", "xterm-256color");
        environment.Set(variable, value);
        using var output = new StringWriter();

        Terminal.Create(output, isRedirected: true).Markup("[bold]health[/] [red]degraded[/]");

        output.ToString().Should().Be("health degraded");
    }
}
