using System.Collections;
using System.Text.Json;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Offline;
using Vectron.PlacementDriver.Server.Readiness;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>The entry point of the program: turns a command line into an exit code.</summary>
internal static partial class EntryPoint
{
    /// <summary>The name that begins the program's messages on standard error.</summary>
    public const string ProgramName = "vectron-placementdriver";

    private const string HealthCheckCommand = "healthcheck";
    private const string AppSettingsName = "appsettings.json";

    private static readonly string AppSettingsPath = Path.Combine(AppContext.BaseDirectory, AppSettingsName);

    /// <summary>Runs the program.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="output">Receives regular text output, such as the help text.</param>
    /// <param name="binaryOutput">Receives the output of the offline commands, as bytes.</param>
    /// <param name="error">Receives errors that occur before logging is set up.</param>
    public static async Task<ServerExitCode> RunAsync(string[] args, TextWriter output, Stream binaryOutput, TextWriter error)
    {
        var firstArgument = args.FirstOrDefault("");
        if (OfflineCommands.IsOfflineCommand(firstArgument))
        {
            return await OfflineCommands.RunAsync(args, binaryOutput, error, CancellationToken.None);
        }

        var isHealthCheck = firstArgument == HealthCheckCommand;
        var isReadmit = firstArgument == ReadmitCommand.Name;
        var isCheck = firstArgument == SettingsCheckCommand.Name;
        var hasSubcommand = isHealthCheck || isReadmit || isCheck;
        var remainingArguments = hasSubcommand ? args[1..] : args;
        var commandLine = CommandLine.Parse(remainingArguments, takesOperands: isReadmit);
        if (commandLine.Error is { } parseError)
        {
            await error.WriteLineAsync($"{ProgramName}: {parseError}; '{ProgramName} -help' lists every flag");
            return ServerExitCode.WrongSettings;
        }

        if (commandLine.IsHelpRequested)
        {
            await output.WriteAsync(HelpText.Render());
            return ServerExitCode.Ok;
        }

        if (commandLine.IsVersionRequested)
        {
            await output.WriteAsync($"{ProgramName} {ProgramVersion.Text}\n");
            return ServerExitCode.Ok;
        }

        if (isReadmit)
        {
            return await ReadmitCommand.RunAsync(commandLine, TimeProvider.System, output, error);
        }

        var appSettings = ReadAppSettings(out var readError);
        if (appSettings is null)
        {
            await error.WriteLineAsync($"{ProgramName} cannot start, {readError}");
            return ServerExitCode.WrongSettings;
        }

        var nodeSection = appSettings.GetSection(NodeSettings.Section);
        var values = SettingValues.Merge(commandLine.Values, Environment.GetEnvironmentVariable, nodeSection);
        if (isHealthCheck)
        {
            return await HealthProbe.RunAsync(values, output, error);
        }

        if (await ValidateAsync(commandLine, values, appSettings, error) is not var (options, warnings))
        {
            return ServerExitCode.WrongSettings;
        }

        return isCheck
            ? await SettingsCheckCommand.RunAsync(options, warnings, output, error)
            : await ServeAsync(options, warnings, error);
    }

    private static IConfigurationRoot? ReadAppSettings(out string? readError)
    {
        readError = null;
        try
        {
            var json = File.Exists(AppSettingsPath) ? FileSizeLimit.Settings.ReadText(AppSettingsPath) : "{}";
            return SettingsJson.Parse(json);
        }
        catch (Exception exception) when (exception is JsonException or FormatException or InvalidOperationException
            or IOException or UnauthorizedAccessException)
        {
            readError = $"appsettings.json cannot be read: {DescribeParseError(exception)}";
            return null;
        }
    }

    /// <summary>Says where and why appsettings.json could not be read.</summary>
    internal static string DescribeParseError(Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is JsonException { LineNumber: { } line })
            {
                // The exception counts lines from 0, but editors count from 1.
                var editorLine = line + 1;
                var messageWithoutPosition = cause.Message.Split(" LineNumber: ")[0];

                // For a word without quotes, the parser repeats the whole rest of the file, which may hold a secret.
                var quotesTheFile = messageWithoutPosition.Contains("invalid JSON literal", StringComparison.Ordinal);
                var problem = quotesTheFile ? "text must be in double quotes" : messageWithoutPosition;
                return $"line {editorLine}: {problem}";
            }
        }

        return failure.InnerException?.Message ?? failure.Message;
    }

    // Returns null after it has reported wrong settings.
    private static async Task<(PlacementDriverOptions Options, string[] Warnings)?> ValidateAsync(
        CommandLine commandLine, SettingValues values, IConfigurationRoot appSettings, TextWriter error)
    {
        var errors = new SettingErrors();
        var options = OptionsReader.Read(values, errors);
        var variables = ReadEnvironment();
        IgnoredSettings.AddDoubts(variables, values, errors);
        if (Directory.Exists(AppSettingsPath))
        {
            errors.AddDoubt(
                $"{AppSettingsPath} {InputFile.FolderProblem}",
                "mount the file or remove the folder, and restart the node");
        }

        if (options.OtlpEndpoint is not null)
        {
            errors.Doubts.AddRange(new TelemetryVariables(variables).Mistakes);
        }

        var ignored = IgnoredSettings.FindInEnvironment(variables)
            .Concat(IgnoredSettings.FindInFile(appSettings))
            .Concat(OverriddenSettings.Find(commandLine, values, variables.GetValueOrDefault))
            .Concat(StraySettingsFile.Find(AppSettingsName, AppSettingsPath, appSettings, values));
        var warnings = ignored.Union(errors.Warnings, StringComparer.Ordinal).ToArray();
        if (errors.HasErrors)
        {
            var warningLines = string.Concat(warnings.Select(warning => $"\nwarning: {warning}"));
            await error.WriteLineAsync($"{ProgramName} cannot start, {errors}{warningLines}");
            return null;
        }

        return (options with { DoubtfulSettings = [.. errors.Doubts] }, warnings);
    }

    private static Dictionary<string, string> ReadEnvironment()
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            variables[(string)variable.Key] = (string?)variable.Value ?? "";
        }

        return variables;
    }

    private static async Task<ServerExitCode> ServeAsync(PlacementDriverOptions options, string[] warnings, TextWriter error)
    {
        using var ignoredSignals = new IgnoredSignals();
        try
        {
            var folderWarnings = NodeFolderCheck.Run(options);
            GoDriverData.ThrowIfPresent(options);
            return await RunUntilShutdownAsync(BuildApp(options), [.. warnings, .. folderWarnings], ignoredSignals);
        }
#pragma warning disable CA1031 // The outermost handler: every exception becomes a message and an exit code.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            var exitCode = GetExitCode(exception);
            var text = SecretText.HidePasswords(DescribeFailure(exception));

            // Standard error often shares its pipe with the log, and the process must exit even if nobody reads that pipe.
            var write = Task.Run(() => error.WriteLine($"{ProgramName}: {text}"));
            await write.WaitAsync(LogQueue.FlushTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _ = MemoryWatchdog.ExitIfOutOfMemory(write.Exception);
            return exitCode;
        }
    }

    private static WebApplication BuildApp(PlacementDriverOptions options) => PlacementDriverApp.Build(
        options,
        builder =>
        {
            ReplicationWiring.AddReplicationServices(builder, options);

            // These act on the whole process, so a node that runs inside a test has neither.
            builder.Services.AddSingleton<IHostLifetime, SignalLifetime>().AddHostedService<HeapCompactor>();
        },
        ReplicationWiring.MapPeers);

    private static async Task<ServerExitCode> RunUntilShutdownAsync(
        WebApplication app, string[] warnings, IgnoredSignals ignoredSignals)
    {
        // Disposing of the queue flushes the log. That cannot be left to the app, whose disposal ends at the first
        // service that throws.
        using var logQueue = app.Services.GetRequiredService<LogQueue>();

        // This task completes only if the Raft log or the state machine fails. It is checked once the app is disposed.
        Task replicationFailure;
        await using (app)
        {
            var logger = app.Services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(EntryPoint));
            ignoredSignals.Logger = logger;
            Array.ForEach(warnings, warning => Log.SettingIgnored(logger, warning));
            var options = app.Services.GetRequiredService<PlacementDriverOptions>();
            Container.LogIfOnLoopback(options, Container.IsDetected(), logger);
            await StartUnlessStoppedAsync(app);
            replicationFailure = app.Services.GetRequiredService<ReplicationHost>().Failure;
            await app.WaitForShutdownAsync();
        }

        return replicationFailure.IsCompleted ? ServerExitCode.Broken : ServerExitCode.Ok;
    }

    private static async Task StartUnlessStoppedAsync(WebApplication app)
    {
        try
        {
            await app.StartAsync();
        }
        catch (OperationCanceledException) when (app.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // A stop signal during the start is no failure. The ordinary stop ends whatever has started.
        }
    }

    private static string DescribeFailure(Exception exception) => GetExitCode(exception) switch
    {
        _ when LackOfMemory.IsCauseOf(exception) => LackOfMemory.Message,

        // Supervisors show the last line, so repeat the cause after the stack trace.
        ServerExitCode.Unexpected => $"{exception}\n{ProgramName}: {exception.GetBaseException().Message}",
        _ => exception.Message,
    };

    private static ServerExitCode GetExitCode(Exception exception) => exception switch
    {
        _ when LackOfMemory.IsCauseOf(exception) => ServerExitCode.Broken,
        AddressUnavailableException => ServerExitCode.AddressUnavailable,
        CredentialException => ServerExitCode.WrongSettings,
        DataDirectoryException => ServerExitCode.DataDirectoryRefused,
        _ when IsShutdownTimeout(exception) => ServerExitCode.ShutdownTimedOut,
        _ => ServerExitCode.Unexpected,
    };

    private static bool IsShutdownTimeout(Exception exception) => exception switch
    {
        TimeoutException or OperationCanceledException => true,
        AggregateException aggregate => aggregate.InnerExceptions.All(IsShutdownTimeout),
        _ => false,
    };

    private static partial class Log
    {
        [LoggerMessage(3002, LogLevel.Warning, "Check the settings: {Warning}")]
        public static partial void SettingIgnored(ILogger logger, string warning);
    }
}
