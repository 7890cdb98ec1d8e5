using System.Collections;
using System.Text.Json;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Offline;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>The entry point of the program: turns a command line into an exit code.</summary>
internal static partial class EntryPoint
{
    private const string ProgramName = "vectron-placementdriver";
    private const string HealthCheckCommand = "healthcheck";

    /// <summary>Runs the program.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="output">Receives regular text output, such as the help text.</param>
    /// <param name="binaryOutput">Receives the output of the offline commands, as bytes.</param>
    /// <param name="error">Receives errors that occur before logging is set up.</param>
    public static async Task<ServerExitCode> RunAsync(string[] args, TextWriter output, Stream binaryOutput, TextWriter error)
    {
        if (args.Length > 0 && OfflineCommands.IsOfflineCommand(args[0]))
        {
            return await OfflineCommands.RunAsync(args, binaryOutput, error, CancellationToken.None);
        }

        var isHealthCheck = args.Length > 0 && args[0] == HealthCheckCommand;
        var isReadmit = args.Length > 0 && args[0] == ReadmitCommand.Name;
        var commandLine = CommandLine.Parse(isHealthCheck || isReadmit ? args[1..] : args, takesOperands: isReadmit);
        if (commandLine.Error is { } parseError)
        {
            await error.WriteLineAsync($"{ProgramName}: {parseError}; '{ProgramName} -help' lists every flag");
            return ServerExitCode.WrongSettings;
        }

        if (commandLine.IsHelpRequested || commandLine.IsVersionRequested)
        {
            var text = commandLine.IsHelpRequested ? HelpText.Render() : $"{ProgramName} {ProgramVersion.Text}\n";
            await output.WriteAsync(text);
            return ServerExitCode.Ok;
        }

        if (isReadmit)
        {
            return await ReadmitCommand.RunAsync(commandLine, TimeProvider.System, output, error);
        }

        if (ReadAppSettings(out var readError) is not { } appSettings)
        {
            await error.WriteLineAsync($"{ProgramName} cannot start, {readError}");
            return ServerExitCode.WrongSettings;
        }

        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value ?? "", StringComparer.Ordinal);
        var values = SettingValues.Merge(commandLine.Values, Environment.GetEnvironmentVariable, appSettings.GetSection(NodeSettings.Section));
        if (isHealthCheck)
        {
            return await HealthProbe.RunAsync(values, output, error);
        }

        var errors = new SettingErrors();
        var options = OptionsReader.Read(values, errors);
        string[] warnings = [.. IgnoredSettings.FindInEnvironment(variables), .. IgnoredSettings.FindInFile(appSettings), .. errors.Warnings];
        if (errors.HasErrors)
        {
            await error.WriteLineAsync($"{ProgramName} cannot start, {errors}{string.Concat(warnings.Select(warning => $"\nwarning: {warning}"))}");
            return ServerExitCode.WrongSettings;
        }

        return await ServeAsync(options, warnings, error);
    }

    private static IConfigurationRoot? ReadAppSettings(out string? readError)
    {
        readError = null;
        try
        {
            return new ConfigurationBuilder()
                .AddJsonFile(Path.Combine(AppContext.BaseDirectory, "appsettings.json"), optional: true)
                .Build();
        }
        catch (Exception exception) when (exception is InvalidDataException or FormatException or IOException or UnauthorizedAccessException)
        {
            readError = $"appsettings.json cannot be read: {DescribeParseError(exception)}";
            return null;
        }
    }

    // The exception counts lines from 0, but editors count from 1.
    private static string DescribeParseError(Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is JsonException { LineNumber: { } line })
            {
                return $"line {line + 1}: {cause.Message.Split(" LineNumber: ")[0]}";
            }
        }

        return failure.InnerException?.Message ?? failure.Message;
    }

    private static async Task<ServerExitCode> ServeAsync(PlacementDriverOptions options, string[] warnings, TextWriter error)
    {
        using var ignoredSignals = new IgnoredSignals();
        try
        {
            GoDriverData.ThrowIfPresent(options);
            var app = PlacementDriverApp.Build(
                options,
                builder =>
                {
                    ReplicationWiring.AddReplicationServices(builder, options);
                    builder.Services.AddSingleton<IHostLifetime, SignalLifetime>();
                },
                ReplicationWiring.MapPeers);

            // The container gives up at the first service whose disposal fails, but the log must still be flushed.
            using var logQueue = app.Services.GetRequiredService<LogQueue>();
            Task failure;
            await using (app)
            {
                var logger = app.Services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(EntryPoint));
                ignoredSignals.Logger = logger;
                Array.ForEach(warnings, warning => Log.SettingIgnored(logger, warning));
                await StartUnlessStoppedAsync(app);

                // This task completes only if the Raft log or the state machine fails.
                failure = app.Services.GetRequiredService<ReplicationHost>().Failure;
                await app.WaitForShutdownAsync();
            }

            return failure.IsCompleted ? ServerExitCode.Broken : ServerExitCode.Ok;
        }
#pragma warning disable CA1031 // The outermost handler: every exception becomes a message and an exit code.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            var exitCode = GetExitCode(exception);
            var text = exitCode == ServerExitCode.Unexpected ? exception.ToString() : exception.Message;

            // Standard error often shares its pipe with the log, and the process must exit even if nobody reads that pipe.
            await Task.Run(() => error.WriteLine($"{ProgramName}: {text}"))
                .WaitAsync(LogQueue.FlushTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return exitCode;
        }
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

    private static ServerExitCode GetExitCode(Exception exception) => exception switch
    {
        AddressUnavailableException => ServerExitCode.AddressUnavailable,
        CredentialException => ServerExitCode.WrongSettings,
        DataDirectoryException => ServerExitCode.DataDirectoryRefused,
        TimeoutException or OperationCanceledException => ServerExitCode.ShutdownTimedOut,
        AggregateException aggregate when aggregate.InnerExceptions.All(inner => GetExitCode(inner) == ServerExitCode.ShutdownTimedOut) =>
            ServerExitCode.ShutdownTimedOut,
        _ => ServerExitCode.Unexpected,
    };

    private static partial class Log
    {
        [LoggerMessage(3002, LogLevel.Warning, "Check the settings: {Warning}")]
        public static partial void SettingIgnored(ILogger logger, string warning);
    }
}
