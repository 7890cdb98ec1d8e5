using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Tests empty addresses, which a script passes when its variable is not set. Nothing is dialled.</summary>
[Collection(nameof(EnvironmentVariables))]
public sealed class EmptyAddressTests
{
    private const string OptionWarning = "warning: --address is empty, so localhost:6001 is used";

    [Theory]
    [InlineData("", null, "localhost:6001", OptionWarning)]
    [InlineData(" ", "pd1:6001", "localhost:6001", OptionWarning)]
    [InlineData(null, "", "localhost:6001", "warning: VECTRON_PD_ADDRESS is empty, so localhost:6001 is used")]
    [InlineData(null, null, "localhost:6001", "")]
    [InlineData("pd1:6001", "", "pd1:6001", "")]
    public async Task EmptyAddress_MeansTheDefault_WithAWarning(
        string? option, string? variable, string address, string warning)
    {
        using var environment = new EnvironmentVariables();
        environment.Set(GlobalOptions.AddressVariable, variable);
        var parsed = CommandTree.Parse(CommandTree.Build(), option is null ? ["status"] : ["status", "-a", option]);

        var run = await InProcessCli.CaptureAsync(() =>
        {
            GlobalOptions.WarnIfAddressIsEmpty(parsed);
            return Task.FromResult(ExitCode.Done);
        });

        GlobalOptions.GetAddresses(parsed).Should().Equal(address);
        (run.Output, run.Errors.Trim()).Should().Be(("", warning));
    }

    [Fact]
    public async Task Command_Warns_BeforeItChecksItsOtherOptions()
    {
        // A token without --ca ends the command before it creates a client.
        var run = await InProcessCli.RunAsync("status", "--address", "", "--token-file", "token", "--ca", "");

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().StartWith(OptionWarning);
    }
}
