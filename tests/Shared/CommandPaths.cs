using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Testing;

/// <summary>Every command of the tree.</summary>
internal static class CommandPaths
{
    /// <summary>The commands by their words, such as "worker drain". The root has the empty path.</summary>
    public static IReadOnlyDictionary<string, Command> All { get; } = Walk(CommandTree.Build(), "").ToDictionary();

    private static IEnumerable<(string Path, Command Command)> Walk(Command command, string path) =>
        command.Subcommands.SelectMany(subcommand => Walk(subcommand, $"{path} {subcommand.Name}".Trim()))
            .Prepend((path, command));
}
