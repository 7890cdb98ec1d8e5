using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>No slip turns an option into a value. These tests only parse, so a wrong answer runs nothing.</summary>
public sealed class SwallowedWordsTests
{
    private static readonly string[] StrayWords = ["--dryrun", "--dry-run", "--help", "-dry-run", "-yes", "-y"];

    [Fact]
    [Trait("Category", "Long")]
    public async Task EveryCommand_RefusesASlipInEachOptionAndArgument()
    {
        var accepted = new List<string>();
        foreach (var (path, command) in CommandPaths.All.Where(entry => entry.Value.Action is not null))
        {
            string[] words = [.. path.Split(' '), .. command.Arguments.Select(GetSample), .. GetRequired(command)];
            (await CheckAsync(words)).ExitCode.Should().Be(0, $"'{string.Join(' ', words)}' must be valid");
            foreach (var line in AddSlips(words, path, command))
            {
                if ((await CheckAsync(line)).ExitCode != 2)
                {
                    accepted.Add(string.Join(' ', line));
                }
            }
        }

        accepted.Should().BeEquivalentTo(
            StrayWords.Where(word => word != "--help").Select(word => $"route 1 {word}"),
            "only the id of a vector may look like an option");
    }

    [Theory]
    [InlineData("placement set docs --replication-factor 1 --avoid-zone e --dryrun", "write --avoid-zone=--dryrun")]
    [InlineData("placement set docs --avoid-zone e -dryrun", "write --avoid-zone=-dryrun")]
    [InlineData("placement set docs --avoid-zone e -Dry-run", "write --avoid-zone=-Dry-run")]
    [InlineData("placement set docs --avoid-zone e ---dry-run", "write --avoid-zone=---dry-run")]
    [InlineData("placement set docs --avoid-zone e \u2014dry-run", "--avoid-zone would take")]
    [InlineData("freeze declare --reason --dry-run", "write --reason=--dry-run")]
    [InlineData("--ca --dry-run freeze declare", "write --ca=--dry-run")]
    [InlineData("drain node --dryrun", "unknown option '--dryrun'")]
    [InlineData("backup --token=secret", "unknown option '--token'.")]
    [InlineData("collections delete -yes", "write '--yes'")]
    [InlineData("collections delete docs --yes=", "--yes=true or --yes=false")]
    [InlineData("certs create-node 1 pd1 --overwrite=no", "--overwrite is a switch")]
    [InlineData("placement set docs --avoid-zone f dry-run", "option --dry-run. If it is a value, write --avoid-zone=")]
    [InlineData("placement set docs --avoid-zone=f g Dryrun", "looks like the option --dry-run")]
    [InlineData("placement set docs --avoid-zone f require gpu", "looks like the option --require")]
    [InlineData("collections create docs --dimension 4 --use-zone a output json", "looks like the option --output")]
    [InlineData("certs create-gateway one dry-run", "If it is a value, write it after '--'")]
    [InlineData("can-stop 1 zone a", "looks like the option --zone")]
    public async Task Slip_IsNamed(string line, string message)
    {
        var run = await CheckAsync(line.Split(' '));

        run.ExitCode.Should().Be(2);
        run.Errors.Should().Contain(message).And.NotContain("secret");
    }

    [Theory]
    [InlineData("freeze", "declare", "--reason=--x")]
    [InlineData("freeze", "declare", "--reason=--dry-run", "--dry-run")]
    [InlineData("freeze", "declare", "--reason", "--force was needed")]
    [InlineData("freeze", "declare", "--reason=\u2014force")]
    [InlineData("freeze", "declare", "--reason", "-5")]
    [InlineData("freeze", "declare", "--reason", "-old")]
    [InlineData("freeze", "declare", "--reason", "-Y")]
    [InlineData("freeze", "declare", "--dry-run=")]
    [InlineData("collections", "delete", "--yes=TRUE", "--wait=False", "--", "--docs")]
    [InlineData("collections", "delete", "docs", "-y", "-ojson")]
    [InlineData("placement", "set", "docs", "--avoid-zone", "f", "a", "y", "o")]
    [InlineData("placement", "set", "docs", "--avoid-zone", "f", "--avoid-zone=wait")]
    [InlineData("placement", "set", "docs", "--clear", "require", "use-zone", "avoid-zone")]
    [InlineData("certs", "create-gateway", "one", "--", "dry-run")]
    [InlineData("backup", "-")]
    [InlineData("backup", "--unknown", "--help")]
    [InlineData("status", "-help")]
    public async Task DeliberateLine_StaysValid(params string[] words) =>
        (await CheckAsync(words)).Should().Be(new CliRun(0, "", ""));

    [Fact]
    public void EmptyDryRun_StaysADryRun() =>
        CommandTree.ParseOrExplain(["freeze", "declare", "--dry-run="])!.GetValue(ChangeCommand.DryRun)
            .Should().BeTrue();

    private static IEnumerable<string[]> AddSlips(string[] words, string path, Command command)
    {
        foreach (var option in command.Options.Concat(GlobalOptions.All))
        {
            foreach (var slip in GetSlips(option))
            {
                yield return [.. words, .. slip];
            }
        }

        // A word that the command knows is an option in the place of an argument too.
        var knownWords = command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Append("--help");
        foreach (var (index, argument) in command.Arguments.Index())
        {
            var position = path.Split(' ').Length + index;
            foreach (var stray in StrayWords.Except(knownWords))
            {
                yield return [.. words[..position], stray, .. words[(position + 1)..]];
                if (argument.Arity.MaximumNumberOfValues > 1)
                {
                    yield return [.. words[..(position + 1)], stray, .. words[(position + 1)..]];
                }
            }
        }
    }

    private static IEnumerable<string[]> GetSlips(Option option)
    {
        if (option is Option<bool>)
        {
            yield return [$"{option.Name}=no"];
            yield return [$"{option.Name}:0"];
            yield return [option.Name[1..]];
            if (option != ChangeCommand.DryRun)
            {
                yield return [$"{option.Name}="];
            }

            yield break;
        }

        foreach (var stray in StrayWords)
        {
            yield return [option.Name, stray];
            yield return [$"{option.Name}=", stray];
        }

        yield return [option.Name, "1", "--dryrun"];
    }

    private static string GetSample(Argument argument) => argument.Name == "shell" ? "bash" : "1";

    private static IEnumerable<string> GetRequired(Command command) =>
        command.Options.Where(option => option.Required).SelectMany(option => new[] { option.Name, "1" });

    private static Task<CliRun> CheckAsync(string[] words) => InProcessCli.CaptureAsync(
        () => Task.FromResult(CommandTree.ParseOrExplain(words) is null ? ExitCode.WrongUsage : ExitCode.Done));
}
