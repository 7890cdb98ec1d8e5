using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Help must work when no driver is reachable, so printing help must never contact the driver.</summary>
public sealed class HelpTests
{
    public static TheoryData<string> Commands => [.. CommandPaths.All.Keys];

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Help_OfEveryCommand_DoesNotContactTheDriver(string commandPath)
    {
        using var fakeDriver = new TcpListener(IPAddress.Loopback, 0);
        fakeDriver.Start();
        using var output = new StringWriter();
        using var errors = new StringWriter();
        string[] arguments = [.. commandPath.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--help", "--address", $"{fakeDriver.LocalEndpoint}"];

        var exitCode = await CommandTree.Build().Parse(arguments).InvokeAsync(new InvocationConfiguration { Output = output, Error = errors });

        exitCode.Should().Be(0);
        errors.ToString().Should().BeEmpty();
        output.ToString().Should().Contain("Usage:");
        fakeDriver.Pending().Should().BeFalse("help must not contact the driver");
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task HelpCommand_ForEveryCommand_PrintsTheSameAsTheHelpOption(string commandPath)
    {
        var words = commandPath.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        var run = await InProcessCli.RunAsync(["help", .. words]);

        run.Output.Should().Contain("Usage:");
        run.Should().Be(await InProcessCli.RunAsync([.. words, "--help"]));
    }

    [Theory]
    [InlineData("list", " backup list <directory>")]
    [InlineData("check", " backup check <file>")]
    public async Task Help_OfASubcommand_LeavesOutItsParentsArgument(string subcommand, string usage)
    {
        var run = await InProcessCli.RunAsync(["backup", subcommand, "--help"]);
        var parentRun = await InProcessCli.RunAsync(["backup", "--help"]);

        run.Output.Should().Contain(usage).And.NotContain("File to write");
        parentRun.Output.Should().Contain("File to write");
    }
}
