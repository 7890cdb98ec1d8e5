using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes the commands of a program with their arguments and options.</summary>
internal static class CommandLineSurface
{
    public static IEnumerable<(string Name, string Description)> Describe() => Describe(CommandTree.Build(), "vectron-pd");

    public static IEnumerable<(string Name, string Description)> Describe(Command command, string path)
    {
        // A command that has both an action and subcommands is listed twice: as "command" and as "command with
        // commands". Giving it subcommands later therefore only adds lines, which is a compatible change.
        if (command.Action is not null || command.Subcommands.Count == 0)
        {
            yield return (path, "command");
        }

        if (command.Subcommands.Count > 0)
        {
            yield return (path, "command with commands");
        }

        foreach (var alias in command.Aliases)
        {
            yield return ($"{path} ({alias})", "alias");
        }

        for (var i = 0; i < command.Arguments.Count; i++)
        {
            yield return ($"{path} <argument {i + 1}>", Describe(command.Arguments[i].ValueType, command.Arguments[i].Arity, command.Arguments[i].Arity.MinimumNumberOfValues > 0));

            // An optional argument accepts every line that a required one does.
            if (command.Arguments[i].Arity.Equals(ArgumentArity.ZeroOrOne))
            {
                yield return ($"{path} <argument {i + 1}>", Describe(command.Arguments[i].ValueType, ArgumentArity.ExactlyOne, isRequired: true));
            }
        }

        foreach (var option in command.Options)
        {
            foreach (var name in option.Aliases.Append(option.Name))
            {
                yield return ($"{path} {name}", Describe(option.ValueType, option.Arity, option.Required) + (option.Recursive ? ", in all commands below" : ""));
            }
        }

        foreach (var line in command.Subcommands.SelectMany(subcommand => Describe(subcommand, $"{path} {subcommand.Name}")))
        {
            yield return line;
        }
    }

    private static string Describe(Type type, ArgumentArity arity, bool isRequired) =>
        $"{(isRequired ? "required" : "optional")}, {arity.MinimumNumberOfValues} to {arity.MaximumNumberOfValues} {TypeName.Of(type)}";
}
