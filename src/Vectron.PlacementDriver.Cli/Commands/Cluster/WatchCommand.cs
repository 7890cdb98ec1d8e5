using System.CommandLine;
using System.Text.Json;
using Google.Protobuf;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>watch</c>: prints changes as they happen.</summary>
internal static class WatchCommand
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(200);
    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(false));

    private static readonly Option<string> Collection = new("--collection") { Description = "Only this collection and its shards" };
    private static readonly Option<ulong> Worker = WorkerReference.CreateOption<ulong>("--worker", "Only this worker and its shards");
    private static readonly Option<string> Duration = new("--for") { Description = "Stop after this time, for example 30s" };
    private static readonly Option<bool> Progress = new("--progress") { Description = "Also show the periodic 'up to date' messages" };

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
        using var timeoutSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (Durations.Parse(session.Get(Duration)) is { } duration)
        {
            timeoutSource.CancelAfter(duration);
        }

        var connection = new WatchConnection(session.Timeout, TimeProvider.System, CommandOutput.WriteError);
        await using var timer = TimeProvider.System.CreateTimer(_ => CancelIfPointless(connection, timeoutSource), state: null, CheckInterval, CheckInterval);
        var request = new WatchRequest { Collection = session.Get(Collection) ?? "", WorkerId = session.Get(Worker) };
        var previousPicture = default(ClusterPicture);
        try
        {
            await foreach (var update in session.Client.WatchPicturesAsync(request, connection.RecordFailure, timeoutSource.Token))
            {
                connection.RecordUpdate();
                Show(update, previousPicture, session);
                previousPicture = update.Picture;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The duration set with --for has elapsed, or the timer has ended the watch.
        }

        if (connection.Problem is not { } problem || OutputPipe.IsBroken())
        {
            return ExitCode.Done;
        }

        CommandOutput.WriteError(problem);
        return ExitCode.Unreachable;
    }

    private static void CancelIfPointless(WatchConnection connection, CancellationTokenSource watch)
    {
        if (OutputPipe.IsBroken() || connection.ShouldGiveUp())
        {
            watch.Cancel();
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
            Console.Out.WriteLine($$"""{"step":"{{JsonNamingPolicy.CamelCase.ConvertName(update.Step.ToString())}}","revision":{{update.Picture.Revision}},"state":{{state}}}""");
            return;
        }

        foreach (var line in WatchUpdateFormatter.Describe(update, previousPicture))
        {
            Terminal.StandardOutput.MarkupLine($"[grey]{update.Picture.Revision}[/] {line}");
        }
    }
}
