using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Makes each kind of mistake in every command. These lines are refused before a driver is called.</summary>
public sealed class CommandUsageTests
{
    public static TheoryData<string> Commands => [.. CommandPaths.All.Keys];

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Run_WithSomethingMissing_NamesIt(string path)
    {
        var command = CommandPaths.All[path];
        var arguments = command.Arguments.Where(argument => argument.Arity.MinimumNumberOfValues > 0).ToArray();
        for (var given = 0; given < arguments.Length; given++)
        {
            await ShouldFailAsync(path, Enumerable.Repeat("1", given), $"<{arguments[given].HelpName ?? arguments[given].Name}>* is missing: {arguments[given].Description}");
        }

        foreach (var option in command.Options.Concat(GlobalOptions.All).Where(option => option.Arity.MinimumNumberOfValues > 0))
        {
            await ShouldFailAsync(path, [.. arguments.Select(_ => "1"), option.Name], $"{option.Name} needs a value");
        }

        foreach (var option in command.Options.Where(option => option.Required))
        {
            await ShouldFailAsync(path, arguments.Select(_ => "1"), $"{option.Name} is missing");
        }

        if (command.Action is null)
        {
            await ShouldFailAsync(path, [], $"a command is missing*usage: *{command.Subcommands[0].Name}|");
        }
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Run_WithManyMistakes_StaysShort(string path)
    {
        string[] invalidOptions = ["-o", "y\na\nm\nl", "--timeout", "s\no\no\nn"];
        var isUnbounded = CommandPaths.All[path].Arguments.Any(argument => argument.Arity.MaximumNumberOfValues > 1);

        await ShouldFailAsync(path, invalidOptions, "usage: vectron-pd");
        await ShouldFailAsync(path, [.. Enumerable.Repeat("--bogus", 9), .. invalidOptions], isUnbounded ? "--output is" : "unknown option '--bogus'");
    }

    [Theory]
    [InlineData("nothing here", "unknown command 'nothing'")]
    [InlineData("help nothing", "unknown command 'nothing'")]
    [InlineData("workers drain", "<id|address> is missing*usage: vectron-pd worker drain <id|address> [--dry-run]")]
    [InlineData("member evict 3", "unknown command 'evict'*members add|remove|replace|readmit")]
    [InlineData("pause rebalance", "unknown command 'pause': use 'vectron-pd scheduling pause <")]
    [InlineData("remove 3", "use 'vectron-pd * remove <*>' or 'vectron-pd * remove <")]
    [InlineData("inspect -data-dir data", "use 'vectron-placementdriver inspect PATH'")]
    [InlineData("status now", "unexpected argument 'now'")]
    [InlineData("status -o json -o table", "'-o' expects a single argument")]
    [InlineData("status --version", "--version")]
    [InlineData("leader transfer two", "node is 'two', but must be a whole number")]
    [InlineData("leader transfer 0", "node is 0, must be at least 1")]
    [InlineData("completion tcsh", "shell is 'tcsh', must be bash, zsh or fish")]
    public Task Run_WithAMistake_NamesIt(string line, string expected) => ShouldFailAsync(line, [], expected);

    private static async Task ShouldFailAsync(string path, IEnumerable<string> arguments, string expected)
    {
        using var fakeDriver = new TcpListener(IPAddress.Loopback, 0);
        fakeDriver.Start();
        string[] line = [.. path.Split(' ', StringSplitOptions.RemoveEmptyEntries), .. arguments];

        var run = await InProcessCli.RunAsync(line.Contains("--address") ? line : ["--address", $"{fakeDriver.LocalEndpoint}", .. line]);

        (run.ExitCode, run.Output).Should().Be(((int)ExitCode.WrongUsage, ""), run.Errors);
        run.Errors.Should().Match($"*vectron-pd: *{expected}*");
        run.Errors.TrimEnd().Split('\n').Should().HaveCountLessThanOrEqualTo(5);
        fakeDriver.Pending().Should().BeFalse();
    }
}
