using System.Text.RegularExpressions;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Messages;

/// <summary>No message template lets a user's text become more than one word of a command.</summary>
public sealed partial class UsersTextTemplateTests
{
    [Theory]
    [InlineData("docs-2", "docs-2 --wait")]
    [InlineData("my docs; echo MARK", "\"my docs; echo MARK\" --wait")]
    [InlineData("$(a)`b`\"c'\\", "\"\\$(a)\\`b\\`\\\"c'\\\\\" --wait")]
    [InlineData("a!b", "\"a\"\\!\"b\" --wait")]
    [InlineData("~", "\"~\" --wait")]
    [InlineData("=ls", "\"=ls\" --wait")]
    [InlineData("", "\"\" --wait")]
    [InlineData("--all", "--wait -- --all")]
    public void Command_KeepsANameAsOneOperand(string name, string words) =>
        ShellCommand.Of("placement set", name, "--wait").Commands.Should().Equal($"vectron-pd placement set {words}");

    [Fact]
    public void Advice_NameThatLooksLikeACommand_IsNoCommand()
    {
        var advice = "for 'vectron-pd freeze leave', run " + ShellCommand.Of("moves");

        advice.Text.Should().Be("for 'vectron-pd freeze leave', run 'vectron-pd moves'");
        advice.Commands.Should().Equal("vectron-pd moves");
    }

    [Fact]
    public void EveryTemplate_PutsOnlyIdsIntoACommandUnquoted()
    {
        var commands = Enum.GetValues<MessageCode>()
            .SelectMany(code => new[] { EnglishMessages.Table, ForecastMessages.Table }
                .Select(table => table.FindTemplate(code) ?? ""))
            .SelectMany(template => CommandWithArgument().Matches(template))
            .Select(match => match.Value);

        commands.Should().AllSatisfy(command => command.Should().MatchRegex(
            @"^'vectron-pd (worker [a-z-]+|repair --shard \{\d\} --worker) \{\d\}( --[a-z-]+)?'$"));
    }

    [Fact]
    public void EveryTemplate_WithMarkersAsArguments_KeepsThemOneWordOfACommand()
    {
        const string Marker = "a b; $(c)";
        var texts =
            from code in Enum.GetValues<MessageCode>()
            let template = EnglishMessages.Table.FindTemplate(code) ?? ""
            where template.Contains(":vectron-pd ", StringComparison.Ordinal)
            select code.With([.. Enumerable.Repeat<MessageArgument>(Marker, 10)]).ToString();

        texts.Should().NotBeEmpty().And.AllSatisfy(
            text => text.Should().Contain(" \"a b; \\$(c)\"'").And.NotContain($"set {Marker}"));
    }

    [GeneratedRegex(@"'vectron-pd [^']*\{[^']*'")]
    private static partial Regex CommandWithArgument();
}
