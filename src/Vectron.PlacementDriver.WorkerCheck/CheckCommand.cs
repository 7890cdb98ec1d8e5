using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Globalization;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.TextFormats;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck;

/// <summary>The command line of vectron-worker-check.</summary>
internal sealed class CheckCommand
{
    private const string Name = "vectron-worker-check";

    private const string Description = """
        Checks a build of Vectron's worker for the recommended changes of docs/appendices/worker-changes.md.
        It plays the driver for throw-away workers on loopback, and provokes each symptom.
        A full run takes about two minutes. It also checks the optional changes 18, 20 and 21, if the build announces
        learner, its disk's size or split. Each takes some minutes more.

        Exit codes: 0 all work, 7 one fails, 3 none fails but one is not tested,
        2 wrong command line or unusable program, 130 interrupted.
        """;

    private readonly Argument<string> programArgument = new("PROGRAM")
    {
        Description = "The path of the worker's program, such as bin/worker",
        Validators = { PathArguments.RejectEmpty },
    };

    private readonly Argument<int[]> changesArgument = new("CHANGE")
    {
        Description = $"The numbers of the changes to check, from {RecommendedChange.Numbers}; all by default",
        Arity = ArgumentArity.ZeroOrMore,
        CustomParser = ParseChanges,
    };

    private readonly Option<string> outputOption = new Option<string>("--output", "-o")
    {
        Description = "Output format: table for people, or json for scripts, with the table on standard error",
    }.AcceptOnlyFromAmong("table", "json");

    /// <summary>Returns the arguments and options, without an action.</summary>
    public RootCommand Build() => new(Description) { programArgument, changesArgument, outputOption };

    /// <summary>Runs the command, and returns its exit code.</summary>
    public async Task<int> RunAsync(string[] args, CancellationToken stop)
    {
        var root = Build();
        root.SetAction(async (parsed, _) => (int)await CheckAsync(parsed, stop));

        // A path that begins with @ is not a response file.
        var parsed = root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Action is ParseErrorAction)
        {
            var problem = parsed.GetResult(programArgument) is { Tokens.Count: > 0 }
                ? parsed.Errors[0].Message.ReplaceLineEndings(" ").Replace("\t", "").TrimEnd('.')
                : "name the worker's program, such as bin/worker";
            WriteError($"{problem}; see '{Name} --help'");
            return (int)CheckExitCode.WrongUsage;
        }

        // The library would end the process two seconds after a signal, even if the workers still ran.
        var configuration = new InvocationConfiguration { ProcessTerminationTimeout = null };
        return await parsed.InvokeAsync(configuration, CancellationToken.None);
    }

    private async Task<CheckExitCode> CheckAsync(ParseResult parsed, CancellationToken stop)
    {
        var isJson = parsed.GetValue(outputOption) == "json";
        var text = isJson ? Console.Error : Console.Out;
        var asked = parsed.GetValue(changesArgument) is { Length: > 0 } given
            ? given
            : RecommendedChange.All.Select(change => change.Number);
        var logs = new KeptLogs();
        try
        {
            var program = ProgramFile.Resolve(parsed.GetRequiredValue(programArgument));
            var run = new CheckRun(program, asked.ToHashSet(), logs);
            var summary = await run.RunAsync(result => text.WriteLine(result.ToLine()), stop);
            summary.WriteText(text);
            if (isJson)
            {
                Console.WriteLine(summary.ToJson());
            }

            return summary.ExitCode;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            WriteError("interrupted; the workers are stopped", logs);
            return CheckExitCode.Interrupted;
        }
        catch (Exception e) when (e is UnusableProgramException or IOException or UnauthorizedAccessException)
        {
            WriteError(e.Message, logs);
            return CheckExitCode.WrongUsage;
        }
    }

    private static int[] ParseChanges(ArgumentResult result)
    {
        List<int> changes = [];
        foreach (var word in result.Tokens.Select(token => token.Value))
        {
            var isNumber = int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var change);
            if (!isNumber || RecommendedChange.All.All(known => known.Number != change))
            {
                result.AddError(
                    $"'{word}' is neither an option nor a change that can be checked: {RecommendedChange.Numbers}");
                break;
            }

            changes.Add(change);
        }

        return [.. changes];
    }

    private static void WriteError(string message, KeptLogs? logs = null)
    {
        var hint = logs?.Folder is { } folder ? $" (the logs are in {folder})" : "";
        Console.Error.WriteLine(VisibleText.Of($"{Name}: {message}{hint}"));
    }
}
