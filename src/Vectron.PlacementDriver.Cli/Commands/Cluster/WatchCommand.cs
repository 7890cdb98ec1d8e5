using System.CommandLine;
using System.Text.Json;
using Google.Protobuf;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>watch</c>: prints changes as they happen.</summary>
internal static class WatchCommand
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(200);
    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(false));

    private static readonly Option<string> Collection = new("--collection")
    {
        Description = "Only this collection and its shards",
    };

    private static readonly Option<ulong> Worker = WorkerReference.CreateOption<ulong>("--worker", "Only this worker and its shards");

    private static readonly Option<string> Duration = new("--for")
    {
        Description = "Stop after this time, for example 30s",
    };

    private static readonly Option<bool> Progress = new("--progress")
    {
        Description = "Also show the periodic 'up to date' messages",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        Duration.Validators.Add(result => Durations.Validate("--for", result));
        return new Command("watch", "Shows changes as they happen, until interrupted; with --output json, one object per line")
        {
            Collection, Worker, Duration, Progress,
        }.WithAction(WatchAsync);
    }

    private static async Task<ExitCode> WatchAsync(Session session, CancellationToken cancellationToken)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (Durations.Parse(session.Get(Duration)) is { } duration)
        {
            stopSource.CancelAfter(duration);
        }

        // The client keeps retrying while no node answers, so a timer decides whether the watch should go on.
        var connection = new WatchConnection(session.Timeout, TimeProvider.System, CommandOutput.WriteError);
        await using var timer = TimeProvider.System.CreateTimer(
            _ => CheckOutputAndConnection(connection, stopSource), state: null, CheckInterval, CheckInterval);
        try
        {
            await ShowUpdatesAsync(session, connection, stopSource.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The duration set with --for has elapsed, or the timer has ended the watch.
        }

        // A broken pipe is a normal end: the program that read the output, such as head, has exited.
        var problem = connection.Problem;
        if (problem is null || StandardStream.IsOutputBroken())
        {
            return ExitCode.Done;
        }

        // The watch ended while it was not connected, so changes may be missing from the output.
        return FailureOutput.Show(session.ParseResult, ExitCode.Unreachable, problem);
    }

    private static void CheckOutputAndConnection(WatchConnection connection, CancellationTokenSource stopSource)
    {
        if (StandardStream.IsOutputBroken())
        {
            stopSource.Cancel();
            return;
        }

        // The watch gives up only if no node has ever answered. A later outage is merely reported.
        var hasGivenUp = connection.ReportOutageOrGiveUp();
        if (hasGivenUp)
        {
            stopSource.Cancel();
        }
    }

    private static async Task ShowUpdatesAsync(
        Session session, WatchConnection connection, CancellationToken cancellationToken)
    {
        var request = new WatchRequest { Collection = session.Get(Collection) ?? "", WorkerId = session.Get(Worker) };
        var updates = session.Client.WatchPicturesAsync(request, connection.RecordFailure, cancellationToken);
        ClusterPicture? previousPicture = null;
        await foreach (var update in updates)
        {
            connection.RecordMessage();
            Show(update, previousPicture, session);
            previousPicture = update.Picture;
        }
    }

    private static void Show(PictureUpdate update, ClusterPicture? previousPicture, Session session)
    {
        if (update.Step == WatchStep.Progress && !session.Get(Progress))
        {
            return;
        }

        if (session.IsJsonOutput)
        {
            var state = update.Step == WatchStep.Progress ? "null" : Formatter.Format(update.Changes);
            var step = JsonNamingPolicy.CamelCase.ConvertName(update.Step.ToString());
            var revision = update.Picture.Revision;
            Console.Out.WriteLine($$"""{"step":"{{step}}","revision":{{revision}},"state":{{state}}}""");
            return;
        }

        foreach (var line in WatchUpdateFormatter.Describe(update, previousPicture))
        {
            Terminal.StandardOutput.MarkupLine($"[grey]{update.Picture.Revision}[/] {line}");
        }
    }
}
