using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Debugging;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>debug FILE.zip</c>: saves what a bug report needs, also during an outage.</summary>
internal static class DebugCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var file = new Argument<string>("file")
        {
            Description = "ZIP file to write, which must not exist yet; '-' is standard output",
            Validators = { PathArguments.RejectEmpty },
        };
        return new Command("debug", "Saves the cluster's reports and the nodes' metrics in one file, for a bug report")
        {
            file, HttpPorts.Option,
        }.WithAction((session, cancellationToken) => RunAsync(session, session.GetRequired(file), cancellationToken));
    }

    private static async Task<ExitCode> RunAsync(Session session, string path, CancellationToken cancellationToken)
    {
        var collector = new DebugCollector(session, HttpPorts.Parse(session));
        DebugReport report;
        if (path == BackupFile.StandardStreamName)
        {
            report = await WriteToStandardOutputAsync(collector, cancellationToken);
            var hasTrouble = !report.Missing.IsEmpty || report.MayBeOutdated;
            CommandOutput.ShowOnStandardError(report, session.IsJsonOutput, hasTrouble);
        }
        else
        {
            report = await WriteToFileAsync(collector, path, cancellationToken);
            CommandOutput.Show(report, session.IsJsonOutput);
        }

        return report.ExitCode;
    }

    private static async Task<DebugReport> WriteToFileAsync(
        DebugCollector collector, string path, CancellationToken cancellationToken)
    {
        FileVerbs.ThrowIfVerb("debug", path);
        PrivateFile.ThrowIfStandardOutput(path);
        if (File.Exists(path))
        {
            throw new UsageException($"{path} exists, and is not overwritten");
        }

        using var file = new PrivateFile(path);
        DebugReport report;
        await using (var output = file.Create())
        {
            report = (await collector.CollectAsync(cancellationToken)).Save(output, path);
        }

        file.Complete();
        return report;
    }

    private static async Task<DebugReport> WriteToStandardOutputAsync(
        DebugCollector collector, CancellationToken cancellationToken)
    {
        if (!Console.IsOutputRedirected)
        {
            throw new UsageException(
                "a ZIP file cannot be shown on a terminal: redirect standard output, or give a file name");
        }

        await using var output = StandardStream.OpenOutput();
        return (await collector.CollectAsync(cancellationToken)).Save(output, "standard output");
    }
}
