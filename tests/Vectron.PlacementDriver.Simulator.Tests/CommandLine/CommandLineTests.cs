using System.CommandLine;
using Vectron.PlacementDriver.Simulator.CommandLine;

namespace Vectron.PlacementDriver.Simulator.Tests.CommandLine;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("simulate --workers 0", "--workers is '0', must be 1 to 30000")]
    [InlineData("simulate --workers 30001", "--workers is '30001'")]
    [InlineData("simulate --workers many", "--workers is 'many'")]
    [InlineData("simulate --duration 5", "--duration is '5'")]
    [InlineData("simulate --kill-worker-at soon", "--kill-worker-at is 'soon'")]
    [InlineData("serve --kind newest", "full_snapshots")]
    [InlineData("serve --damage all", "inserts")]
    public void Parse_InvalidValue_ReportsTheOptionAndItsAllowedValues(string commandLine, string expected)
    {
        var parseResult = CreateRootCommand().Parse(commandLine);

        parseResult.Errors.Select(error => error.Message).Should()
            .Contain(message => message.Contains(expected, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("simulate --address nowhere")]
    [InlineData("serve --workers 2 --outage")]
    [InlineData("serve --rejoin")]
    [InlineData("serve --damaged-workers 2")]
    [InlineData("serve --damage inserts --damaged-workers 4")]
    [InlineData("serve --damage updates --vectors 9")]
    public async Task Invoke_UnusableInput_ExitsWithCode2(string commandLine) =>
        (await CreateRootCommand().Parse(commandLine).InvokeAsync()).Should().Be(SimulatorExitCode.UsageError);

    [Theory]
    [InlineData("simulate", "--scenario", "")]
    public void Parse_EmptyFileName_SaysSo(params string[] arguments) =>
        CreateRootCommand().Parse(arguments).Errors.Should().ContainSingle()
            .Which.Message.Should().Match("the file name *is empty*");

    private static RootCommand CreateRootCommand() =>
        new() { new SimulateCommand().Build(), new ServeCommand().Build() };
}
