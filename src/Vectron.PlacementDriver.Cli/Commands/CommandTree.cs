using System.CommandLine;
using System.CommandLine.Invocation;
using Vectron.PlacementDriver.Cli.Commands.Access;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Commands.Certs;
using Vectron.PlacementDriver.Cli.Commands.Cluster;
using Vectron.PlacementDriver.Cli.Commands.Collections;
using Vectron.PlacementDriver.Cli.Commands.Scheduling;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Assembles the command line from all commands.</summary>
internal static class CommandTree
{
    // The tree is built once per process, because the commands share static options, and an option remembers every tree
    // that it was added to.
    private static readonly RootCommand Root = Build();

    /// <summary>Runs a command line.</summary>
    public static async Task<ExitCode> RunAsync(string[] args)
    {
        if (ParseOrExplain(args) is not { } parsed)
        {
            return ExitCode.WrongUsage;
        }

        try
        {
            // System.CommandLine's exception handler prints a stack trace, which suits a bug in a command. It is off
            // for --help and --version, so that an error while printing their text reaches the catch below.
            var isHelpOrVersion = parsed.Action is SynchronousCommandLineAction;
            var configuration = new InvocationConfiguration { EnableDefaultExceptionHandler = !isHelpOrVersion };
            return (ExitCode)(isHelpOrVersion
                ? InvokeWithoutArgumentsOfParents(parsed, configuration)
                : await parsed.InvokeAsync(configuration));
        }
        catch (IOException failure)
        {
            CommandOutput.WriteError(failure.Message);
            return ExitCode.WrongUsage;
        }
    }

    /// <summary>Parses and checks a command line. If it must not run, prints why and returns null.</summary>
    public static ParseResult? ParseOrExplain(string[] args)
    {
        var (words, parsed, isValid) = ParseWithSynonyms(args);
        var swallowedWord = SwallowedWords.FindProblem(words, parsed);
        if (!isValid || swallowedWord is not null)
        {
            UsageError.Write(parsed, swallowedWord);
            return null;
        }

        return parsed;
    }

    /// <summary>Parses a command line. An argument that begins with @ is a plain value, not a response file.</summary>
    public static ParseResult Parse(Command root, IReadOnlyList<string> args) =>
        root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });

    /// <summary>Builds the root command with all subcommands.</summary>
    public static RootCommand Build()
    {
        var root = new RootCommand("Operates a Vectron placement driver")
        {
            StatusCommand.Build(),
            MembersCommand.Build(),
            LeaderCommand.Build(),
            HaproxyConfigCommand.Build(),
            CertsCommand.Build(),
            AccessCommand.Build(),
            WorkersCommand.Build(),
            PoolsCommand.Build(),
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
            FreezeCommand.Build(),
            RebalanceCommand.Build(),
            WatchCommand.Build(),
            BackupCommand.Build(),
            RestoreCommand.Build(),
            DoctorCommand.Build(),
            DebugCommand.Build(),
            VerifyCommand.Build(),
            ScrubCommand.Build(),
            RepairCommand.Build(),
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

    // The help would otherwise show "backup <file> list <directory>", although no subcommand takes such an argument.
    private static int InvokeWithoutArgumentsOfParents(ParseResult parsed, InvocationConfiguration configuration)
    {
        var parents = parsed.CommandResult.Command.Parents.OfType<Command>();
        var shown = parents.SelectMany(parent => parent.Arguments).Where(argument => !argument.Hidden).ToList();
        shown.ForEach(argument => argument.Hidden = true);
        try
        {
            return parsed.Invoke(configuration);
        }
        finally
        {
            shown.ForEach(argument => argument.Hidden = false);
        }
    }

    // Tries synonyms only if the line is not understood as typed, so that they never change a valid command.
    private static (string[] Words, ParseResult Parsed, bool IsValid) ParseWithSynonyms(string[] args)
    {
        var asTyped = Parse(Root, args);
        if (IsFullyUnderstood(asTyped))
        {
            return (args, asTyped, IsValid: true);
        }

        if (Synonyms.Translate(args) is { } translatedArgs)
        {
            var translated = Parse(Root, translatedArgs);
            return (translatedArgs, translated, IsValid: IsFullyUnderstood(translated));
        }

        // A line with --help has no errors even if it has unknown words, so it still shows the help.
        return (args, asTyped, IsValid: asTyped.Errors.Count == 0);
    }

    private static bool IsFullyUnderstood(ParseResult parsed) =>
        parsed.Errors.Count == 0 && parsed.UnmatchedTokens.Count == 0;
}
