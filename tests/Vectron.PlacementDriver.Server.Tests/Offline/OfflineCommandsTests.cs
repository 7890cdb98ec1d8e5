using Vectron.PlacementDriver.Server.Offline;

namespace Vectron.PlacementDriver.Server.Tests.Offline;

/// <summary>Tests the arguments of the subcommands that read a data directory.</summary>
public sealed class OfflineCommandsTests
{
    [Theory]
    [InlineData(1, "inspect", "")]
    [InlineData(1, "dump", "", "7")]
    [InlineData(2, "diff", "saved.jsonl", "")]
    [InlineData(2, "salvage", "node-1", "", "--accept-loss")]
    public async Task EmptyPath_IsAUsageError(int position, params string[] arguments)
    {
        await using var errors = new StringWriter();

        var exitCode = await OfflineCommands.RunAsync(arguments, Stream.Null, errors, CancellationToken.None);

        exitCode.Should().Be(ServerExitCode.WrongSettings);
        errors.ToString().Should().Contain($"argument {position} is empty");
    }

    [Theory]
    [InlineData("salvage node-1 --dry-run --accept-loss", "--dry-run")]
    [InlineData("salvage node-1 -help --accept-loss", "-help")]
    [InlineData("salvage node-1 --accept-loss", "--accept-loss")]
    [InlineData("salvage -accept-loss saved.jsonl", "-accept-loss")]
    public async Task OptionInPlaceOfASalvagePath_IsAUsageError(string line, string option)
    {
        await using var errors = new StringWriter();

        var exitCode = await OfflineCommands.RunAsync(line.Split(' '), Stream.Null, errors, CancellationToken.None);

        exitCode.Should().Be(ServerExitCode.WrongSettings);
        errors.ToString().Should().Contain($"'{option}' is in the place of a path");
    }

    [Theory]
    [InlineData("inspect -data-dir data", "inspect data")]
    [InlineData("dump --data-dir=data 7", "dump data 7")]
    [InlineData("inspect -data-dir", "inspect PATH")]
    public async Task DataDirectoryFlag_GetsTheRightCommand(string typed, string meant)
    {
        await using var errors = new StringWriter();

        var exitCode = await OfflineCommands.RunAsync(typed.Split(' '), Stream.Null, errors, CancellationToken.None);

        exitCode.Should().Be(ServerExitCode.WrongSettings);
        errors.ToString().Should().Contain($"run 'vectron-placementdriver {meant}'");
    }
}
