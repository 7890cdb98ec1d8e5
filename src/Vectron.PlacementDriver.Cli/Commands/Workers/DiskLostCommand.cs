using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker disk-lost ID</c>: retires a worker whose disk is lost, and replaces its replicas.</summary>
internal static class DiskLostCommand
{
    // A retired worker needs a new id. It cannot start with a new id until its old data has been deleted.
    private const string RestartAdvice =
        "start it with an empty data directory to get a new id, unless a new worker has already taken its address";

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var id = WorkerReference.CreateArgument();
        var force = new Option<bool>("--force")
        {
            Description = "Retire a worker that still works with a written shard, "
                + $"instead of waiting up to {SuspicionWait.LimitSeconds} s for it to become suspect",
        };
        DryRunRequest BuildRequest(Session session) => new()
        {
            DeclareDiskLost = new() { WorkerId = session.GetRequired(id), Force = session.Get(force) },
        };
        var command = new Command(
            "disk-lost", "Declares that a worker's data disk is permanently lost: its replicas are replaced")
        {
            id,
            force,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeIrreversibleEffects = async (session, cancellationToken) =>
            {
                var worker = session.GetRequired(id);
                var heartbeat = await DescribeHeartbeatIfHealthyAsync(session, worker, cancellationToken);

                // The operator must see the driver's warnings before the prompt. DryRunsFirstForWarnings would print
                // them only after it. Without force, a worker that has only just stopped would get none.
                var forced = new DryRunRequest { DeclareDiskLost = new() { WorkerId = worker, Force = true } };
                await ChangeCommand.DryRunAndShowWarningsAsync(session, forced, cancellationToken);
                return $"This retires worker {worker} permanently, "
                    + $"and any data that exists only on its disk is lost.{heartbeat}";
            },
            Execute = DeclareDiskLostAsync,
            GetDryRunNotes = (session, cancellationToken) =>
                StopImpactNotes.FetchAsync(session, session.GetRequired(id), cancellationToken),
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> DeclareDiskLostAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        await SuspicionWait.RunAsync(session, change.DeclareDiskLost, cancellationToken);
        var worker = change.DeclareDiskLost.WorkerId;
        var goal = new Goal { Replacement = new() { WorkerId = worker } };
        if (session.Get(ChangeWaiter.WaitOption))
        {
            // The answer lists the worker's shards and their sizes, which the repairs will change.
            goal.Replacement = (await GoalWait.AskAsync(session, goal, cancellationToken)).Goal.Replacement;
        }

        var answer = await session.Admin.DeclareDiskLostAsync(change.DeclareDiskLost, call: null, cancellationToken);
        var result = new ChangeCommand.Result(
            Message: $"worker {worker} is retired; {RestartAdvice}",
            ProgressLabel: $"replicas of worker {worker} to replace",
            FinalMessage: $"worker {worker} is retired and its replicas are replaced; {RestartAdvice}")
        {
            Changed = answer.Changed,
            StallReporter = new(token => FetchOutlookAsync(session, token), TimeProvider.System),
        };
        return new GoalWait(session, goal)
        {
            ObstaclePrefix = $"{result.Message}. Not all its replicas have a complete replacement: ",
            ShowsEstimate = true,
        }.AddTo(result);
    }

    // Says why shards are short of replicas, and what happens next.
    private static async Task<IEnumerable<string>> FetchOutlookAsync(Session session, CancellationToken token) =>
        (await session.FetchStatusAsync(token)).Health.Findings
            .Where(finding => finding.Check == Checks.ShardsUnderReplicated.Name && finding.Outlook.Length > 0)
            .Select(finding => finding.Outlook);

    // A worker usually stops sending heartbeats when it loses its disk. So if this worker is still healthy, the
    // operator may have given the wrong id.
    private static async Task<string> DescribeHeartbeatIfHealthyAsync(
        Session session, string id, CancellationToken cancellationToken)
    {
        if (!ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var workerId))
        {
            return "";
        }

        var picture = await ClusterStateReader.FetchWorkerAsync(session, workerId, cancellationToken);
        if (!picture.Workers.TryGetValue(workerId, out var worker) || !worker.Healthy)
        {
            return "";
        }

        var seconds = Math.Max(0, picture.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000.0;
        var age = seconds.ToString("0.0", CultureInfo.InvariantCulture);
        return $" The worker is running at {worker.GrpcAddress} and sent a heartbeat {age} s ago: "
            + "check that this is the right worker.";
    }
}
