using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("-data-dir x", "x")]
    [InlineData("--data-dir x", "x")]
    [InlineData("-data-dir=x", "x")]
    [InlineData("--data-dir=x", "x")]
    [InlineData("-data-dir= -insecure", "")]
    [InlineData("-data-dir -insecure", "-insecure")]
    [InlineData("-data-dir --", "--")]
    [InlineData("-data-dir=-x", "-x")]
    [InlineData("-data-dir @x", "@x")]
    [InlineData("-data-dir=a=b", "a=b")]
    [InlineData("-data-dir=a:b", "a:b")]
    [InlineData("-data-dir a -data-dir b", "b")]
    [InlineData("-insecure -data-dir x", "x")]
    public void Parse_FlagWithAValue_FollowsGoFlagSyntax(string args, string expected)
    {
        var commandLine = CommandLine.Parse(args.Split(' '));

        commandLine.Error.Should().BeNull();
        commandLine.Values["data-dir"].Should().Be(expected);
    }

    [Fact]
    public void Parse_DoubleDash_EndsFlagParsing()
    {
        CommandLine.Parse(["-data-dir", "x", "--"]).Should().BeEquivalentTo(new { Error = (string?)null, Operands = Array.Empty<string>() });
        CommandLine.Parse(["-insecure", "--", "2", "-x"], takesOperands: true).Operands.Should().Equal("2", "-x");
    }

    [Theory]
    [InlineData("-insecure", "true")]
    [InlineData("--insecure", "true")]
    [InlineData("-insecure=false", "false")]
    [InlineData("-insecure=", "")]
    [InlineData("-insecure -node-id 2", "true")]
    public void Parse_BooleanFlag_DoesNotConsumeTheNextArgument(string args, string expected) =>
        CommandLine.Parse(args.Split(' ')).Values["insecure"].Should().Be(expected);

    [Theory]
    [InlineData("-insecure false", "unexpected argument \"false\": settings must be given as flags")]
    [InlineData("x", "unexpected argument \"x\": settings must be given as flags")]
    [InlineData("-", "unexpected argument \"-\": settings must be given as flags")]
    [InlineData("-insecure -- -node-id", "unexpected argument \"-node-id\": settings must be given as flags")]
    [InlineData("---node-id=1", "unexpected argument \"---node-id=1\": settings must be given as flags")]
    [InlineData("-nope", "unknown flag -nope")]
    [InlineData("-node-id:2", "unknown flag -node-id:2 (did you mean -node-id?)")]
    [InlineData("-NODE-ID=2", "unknown flag -NODE-ID (did you mean -node-id?)")]
    [InlineData("-node-id", "flag -node-id needs a value")]
    public void Parse_InvalidArguments_GivesAOneLineError(string args, string expected) =>
        CommandLine.Parse(args.Split(' ')).Error.Should().Be(expected);

    [Theory]
    [InlineData("-help", true, false)]
    [InlineData("--help", true, false)]
    [InlineData("-h", true, false)]
    [InlineData("-version", false, true)]
    [InlineData("--version", false, true)]
    public void Parse_HelpOrVersionFlag_IsRecognized(string args, bool expectsHelp, bool expectsVersion)
    {
        var commandLine = CommandLine.Parse([args]);

        (commandLine.IsHelpRequested, commandLine.IsVersionRequested).Should().Be((expectsHelp, expectsVersion));
    }

    [Fact]
    public void HelpText_ForEverySetting_ListsTheFlagEnvironmentVariableAndJsonKey()
    {
        var help = HelpText.Render();

        foreach (var setting in NodeSettings.All)
        {
            help.Should().Contain($"  -{setting.Flag}\n").And.Contain($"{setting.Variable}, {setting.Key}\n");
        }
    }
}
