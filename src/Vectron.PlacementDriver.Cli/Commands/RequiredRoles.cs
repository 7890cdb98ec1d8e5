using System.CommandLine;
using System.CommandLine.Parsing;
using Vectron.PlacementDriver.Cli.Commands.Collections;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Names the role that a whole command needs. A node names only the role for the refused call, which may be a read that
/// precedes the change.
/// </summary>
internal static class RequiredRoles
{
    /// <summary>Returns the roles, as in "scrubber or operator"; null for a command that only reads.</summary>
    public static string? Describe(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var group = (parsed.CommandResult.Parent as CommandResult)?.Command.Name;
        return (group, command.Name) switch
        {
            _ when parsed.GetResult(PlacementRuleOptions.Pool) is not null => "operator",
            ("collections", "create" or "delete" or "protect" or "unprotect") or ("placement", "set") =>
                "tenant-admin or operator",
            (_, "backup") => "backup or operator",
            (_, "scrub") => "scrubber or operator",
            (_, "restore" or "import") or ("settings", "set" or "reset") => "operator",
            _ => command.Options.Contains(ChangeCommand.DryRun) ? "operator" : null,
        };
    }
}
