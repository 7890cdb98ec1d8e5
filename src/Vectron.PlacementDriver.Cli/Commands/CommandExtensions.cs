using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Attaches actions to commands, and maps exceptions to error messages and exit codes.</summary>
internal static class CommandExtensions
{
    /// <summary>Sets a command's action to a function that returns a report, and prints that report.</summary>
    public static Command WithReport(
        this Command command, Func<Session, CancellationToken, Task<Report>> buildReport) =>
        command.WithAction(async (session, cancellationToken) =>
        {
            var report = await buildReport(session, cancellationToken);
            CommandOutput.Show(report, session.IsJsonOutput);
            return report.ExitCode;
        });

    /// <summary>Sets a command's action to a function that writes its own output.</summary>
    public static Command WithAction(this Command command, Func<Session, CancellationToken, Task<ExitCode>> run)
    {
        command.SetAction(async (parsed, cancellationToken) =>
            (int)await RunAsync(parsed, run, cancellationToken));
        return command;
    }

    /// <summary>Like <see cref="WithReport"/>, but ignores the driver's address and the credentials for it.</summary>
    public static Command WithOfflineReport(this Command command, Func<ParseResult, Report> buildReport) =>
        command.WithOfflineAction((parsed, _) =>
        {
            var report = buildReport(parsed);
            CommandOutput.Show(report, GlobalOptions.IsJsonOutput(parsed));
            return report.ExitCode;
        });

    /// <summary>Like <see cref="WithAction"/>, but ignores the driver's address and the credentials for it.</summary>
    public static Command WithOfflineAction(this Command command, Func<ParseResult, CancellationToken, ExitCode> run)
    {
        command.SetAction((parsed, cancellationToken) =>
            Task.FromResult((int)RunOffline(parsed, run, cancellationToken)));
        return command;
    }

    /// <summary>Returns the exit code and the message for an expected exception; null for any other.</summary>
    public static (ExitCode Code, string Message)? Explain(Exception failure, ParseResult parsed)
    {
        if (failure is FailureWithReportException { InnerException: { } cause })
        {
            return Explain(cause, parsed);
        }

        if (MapException(failure) is not { } error)
        {
            return null;
        }

        if (FindTlsHint(failure) is { } tlsHint && !GlobalOptions.UsesTls(parsed))
        {
            return (error.Code, error.Message + tlsHint);
        }

        var isDenied = failure is PlacementDriverException { StatusCode: StatusCode.PermissionDenied };
        if (isDenied && RequiredRoles.Describe(parsed) is { } roles
            && !error.Message.EndsWith($"the role {roles}", StringComparison.Ordinal))
        {
            return (error.Code, $"{error.Message}. The whole command needs the role {roles}");
        }

        return error;
    }

    private static ExitCode RunOffline(
        ParseResult parsed, Func<ParseResult, CancellationToken, ExitCode> run, CancellationToken cancellationToken)
    {
        try
        {
            return run(parsed, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return FailureOutput.ShowJson(parsed, ExitCode.Interrupted, "the command was interrupted");
        }
        catch (Exception failure) when (Explain(failure, parsed) is { } error)
        {
            return FailureOutput.Show(parsed, error.Code, error.Message, failure);
        }
        catch (Exception bug)
        {
            FailureOutput.ShowJson(parsed, ExitCode.Unexpected, bug.Message);
            throw;
        }
    }

    private static async Task<ExitCode> RunAsync(
        ParseResult parsed, Func<Session, CancellationToken, Task<ExitCode>> run, CancellationToken cancellationToken)
    {
        try
        {
            Terminal.IsOutputJson = GlobalOptions.IsJsonOutput(parsed);
            GlobalOptions.WarnIfAddressIsEmpty(parsed);
            await using var client = Session.CreateClient(parsed, GlobalOptions.GetAddresses(parsed));
            WarnIfCertificateExpires(parsed);
            var session = await WorkerReference.ResolveAsync(new Session(parsed, client), cancellationToken);
            return await run(session, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return FailureOutput.ShowJson(parsed, ExitCode.Interrupted, "the command was interrupted");
        }
        catch (Exception failure) when (Explain(failure, parsed) is { } error)
        {
            return FailureOutput.Show(parsed, error.Code, error.Message, failure);
        }
        catch (Exception bug)
        {
            FailureOutput.ShowJson(parsed, ExitCode.Unexpected, bug.Message);
            throw;
        }
    }

    // A job that runs now and then may never run doctor, and the nodes soon forget its certificate.
    private static void WarnIfCertificateExpires(ParseResult parsed)
    {
        var file = GlobalOptions.GetSecurity(parsed)?.CertificateFile;
        if (CertificateChecks.FindWarning(file, TimeProvider.System.GetUtcNow()) is { } warning)
        {
            CommandOutput.WriteNote(warning);
        }
    }

    // Suggests --ca if the driver seems to require TLS.
    private static string? FindTlsHint(Exception failure)
    {
        if (failure.InnerException is not RpcException rpc)
        {
            return null;
        }

        if (ConnectionErrors.IsServerTlsOnly(rpc))
        {
            return ": specify --ca";
        }

        return ConnectionErrors.WasClosedWithoutResponse(rpc) ? "; if the driver runs with TLS, specify --ca" : null;
    }

    // Maps an expected exception to an exit code and a message. Returns null for any other exception, which indicates
    // a bug and is not caught.
    private static (ExitCode Code, string Message)? MapException(Exception failure) => failure switch
    {
        PlacementDriverException driverError => (GetExitCode(driverError), Describe(driverError)),
        NotConfirmedException => (ExitCode.NotConfirmed, failure.Message),
        NotFoundException => (ExitCode.NotFound, failure.Message),
        RefusedException => (ExitCode.Refused, failure.Message),

        // A check found a problem, such as a damaged backup file.
        InvalidDataException => (ExitCode.No, failure.Message),
        UsageException or IOException or UnauthorizedAccessException => (ExitCode.WrongUsage, failure.Message),

        // Remove the "(Parameter ...)" suffix, which means nothing to an operator.
        ArgumentException => (ExitCode.WrongUsage, failure.Message.Split(" (Parameter ")[0]),
        _ => null,
    };

    private static string Describe(PlacementDriverException failure)
    {
        if (GetExitCode(failure) == ExitCode.Unreachable)
        {
            return failure.MayHaveHappened
                ? $"{failure.Message}; the change may have been applied anyway: check before you retry"
                : failure.Message;
        }

        if (failure.StatusCode == StatusCode.Unimplemented)
        {
            return $"{failure.Node} does not support this call: "
                + "it runs a different version, or this is not its gRPC address; nothing was changed";
        }

        return failure.Detail.Length > 0 ? failure.Detail : failure.Message;
    }

    private static ExitCode GetExitCode(PlacementDriverException failure) => failure.StatusCode switch
    {
        StatusCode.InvalidArgument or StatusCode.OutOfRange => ExitCode.WrongUsage,
        StatusCode.NotFound => ExitCode.NotFound,
        StatusCode.FailedPrecondition or StatusCode.AlreadyExists or StatusCode.ResourceExhausted
            or StatusCode.Aborted or StatusCode.Unimplemented => ExitCode.Refused,
        StatusCode.PermissionDenied or StatusCode.Unauthenticated => ExitCode.Forbidden,
        StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Cancelled or StatusCode.Internal =>
            ExitCode.Unreachable,
        _ => ExitCode.Unexpected,
    };
}
