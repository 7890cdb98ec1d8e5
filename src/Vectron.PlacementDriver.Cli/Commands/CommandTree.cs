using System.CommandLine;
using System.CommandLine.Invocation;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Commands.Cluster;
using Vectron.PlacementDriver.Cli.Commands.Collections;
using Vectron.PlacementDriver.Cli.Commands.Scheduling;
using Vectron.PlacementDriver.Cli.Commands.Workers;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Assembles the command line from all commands.</summary>
internal static class CommandTree
{
    /// <summary>Runs a command line.</summary>
    public static async Task<ExitCode> RunAsync(string[] args)
    {
        // An argument that begins with @ is a plain value, not a response file.
        var parsed = Build().Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Action is ParseErrorAction parseError)
        {
            // The full help text would bury the error message, so show the help only if a subcommand may be missing.
            parseError.ShowHelp = parsed.CommandResult.Command.Subcommands.Count > 0;
        }

        var code = await parsed.InvokeAsync();
        return parsed.Errors.Count > 0 ? ExitCode.WrongUsage : (ExitCode)code;
    }

    /// <summary>Builds the root command with all subcommands.</summary>
    public static RootCommand Build()
    {
        var root = new RootCommand("Operates a Vectron placement driver")
        {
            StatusCommand.Build(),
            MembersCommand.Build(),
            LeaderCommand.Build(),
            WorkersCommand.Build(),
            CollectionsCommand.Build(),
            ShardsCommand.Build(),
            RouteCommand.Build(),
            ExplainCommand.Build(),
            CanStopCommand.Build(),
            PlanCommand.Build(),
            MovesCommand.Build(),
            HistoryCommand.Build(),
            WorkerCommand.Build(),
            SchedulingCommand.Build(),
            SchedulingCommand.BuildFreeze(),
            RebalanceCommand.Build(),
            WatchCommand.Build(),
            BackupCommand.Build(),
            RestoreCommand.Build(),
            DoctorCommand.Build(),
            VerifyCommand.Build(),
            ScrubCommand.Build(),
            PlacementCommand.Build(),
            SettingsCommand.Build(),
            ImportCommand.Build(),
            CompletionCommand.Build(),
        };
        foreach (var option in GlobalOptions.All)
        {
            root.Options.Add(option);
        }

        NumberParsers.Register(root);
        Confirmation.AddYesOptionToChangeCommands(root);

        return root;
    }
}
