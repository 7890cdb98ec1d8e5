using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Shows a failure: as a sentence on standard error, and for a script also as one JSON object.</summary>
internal static class FailureOutput
{
    /// <summary>Shows an expected failure, and returns its exit code.</summary>
    public static ExitCode Show(ParseResult parsed, ExitCode exitCode, string message, Exception? failure = null)
    {
        if (failure is FailureWithReportException { Report: var report })
        {
            var reportWithCode = report with { GivenCode = FailureCodes.Of(exitCode) };
            CommandOutput.Show(reportWithCode, GlobalOptions.IsJsonOutput(parsed));
        }
        else
        {
            ShowJson(parsed, exitCode, message, failure);
        }

        CommandOutput.WriteError(message);
        return exitCode;
    }

    /// <summary>Shows only the JSON object, if the command line asks for JSON. Returns the exit code.</summary>
    public static ExitCode ShowJson(ParseResult parsed, ExitCode exitCode, string message, Exception? failure = null)
    {
        if (!GlobalOptions.IsJsonOutput(parsed))
        {
            return exitCode;
        }

        var report = new MessageReport(message)
        {
            GivenCode = FindPreciseCode(failure, exitCode) ?? FailureCodes.Of(exitCode),
            Differences = (failure as RefusedException)?.Differences,
        };
        try
        {
            CommandOutput.ShowFailure(report, WritesFileToStandardOutput(parsed) ? Console.Error : Console.Out);
        }
        catch (IOException)
        {
            // The failure may be that standard output cannot be written. The sentence still says so.
        }

        return exitCode;
    }

    private static string? FindPreciseCode(Exception? failure, ExitCode exitCode) => failure switch
    {
        RefusedException refusal => refusal.Code,
        PlacementDriverException { StatusCode: StatusCode.AlreadyExists } => FailureCodes.AlreadyExists,
        PlacementDriverException { StatusCode: StatusCode.ResourceExhausted } => FailureCodes.LimitReached,
        PlacementDriverException { StatusCode: StatusCode.Unimplemented } => FailureCodes.Unsupported,
        PlacementDriverException { MayHaveHappened: true } when exitCode == ExitCode.Unreachable =>
            FailureCodes.OutcomeUnknown,
        _ => null,
    };

    private static bool WritesFileToStandardOutput(ParseResult parsed) =>
        parsed.CommandResult.Command.Name is "backup" or "debug"
        && parsed.Tokens.Any(token => token.Value == BackupFile.StandardStreamName);
}
