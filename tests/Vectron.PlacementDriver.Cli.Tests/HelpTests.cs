using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Help must work without a reachable driver, so no command contacts one to print it.</summary>
public sealed class HelpTests
{
    public static TheoryData<string> Commands => [.. Paths(CommandTree.Build(), "")];

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Help_OfEveryCommand_DoesNotContactTheDriver(string path)
    {
        using var driver = new TcpListener(IPAddress.Loopback, 0);
        driver.Start();
        using var output = new StringWriter();
        using var errors = new StringWriter();
        string[] line = [.. path.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--help", "--address", $"{driver.LocalEndpoint}"];

        var code = await CommandTree.Build().Parse(line).InvokeAsync(new InvocationConfiguration { Output = output, Error = errors });

        code.Should().Be(0);
        errors.ToString().Should().BeEmpty();
        output.ToString().Should().Contain("Usage:");
        driver.Pending().Should().BeFalse("help must not contact the driver");
    }

    private static IEnumerable<string> Paths(Command command, string path) =>
        command.Subcommands.SelectMany(sub => Paths(sub, $"{path} {sub.Name}".Trim())).Prepend(path);
}
