using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>moves</c>: lists the moves in progress, and starts or cancels a move manually.</summary>
internal static class MovesCommand
{
    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() =>
        new Command("moves", "Lists the moves in progress: their phase, what they wait for, and the time left")
        {
            BuildStart(), BuildCancel(),
        }.WithReport(ListAsync);

    private static async Task<Report> ListAsync(Session session, CancellationToken cancellationToken)
    {
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var response = await session.Admin.GetProgressAsync(new GetProgressRequest(), null, cancellationToken);
        return MovesReport.Of(response.Value);
    }

    private static Command BuildStart()
    {
        var shard = CreateShardArgument();
        var from = WorkerReference.CreateOption<ulong>("--from", "The source worker", isRequired: true);
        var to = WorkerReference.CreateOption<ulong>("--to", "The target worker", isRequired: true);

        // A DryRunRequest only wraps the real request. ChangeCommand either simulates it or passes it to Execute.
        DryRunRequest BuildRequest(Session session) => new()
        {
            MoveReplica = new MoveReplicaRequest
            {
                ShardId = session.GetRequired(shard),
                SourceWorkerId = Display.Format(session.Get(from)),
                TargetWorkerId = Display.Format(session.Get(to)),
            },
        };
        var command = new Command("start", "Moves one replica, under the same safety rules as balancing")
        {
            shard, from, to,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeRisk = (session, cancellationToken) =>
                DiscardWarning.DescribeDrainOrMoveAsync(session, BuildRequest(session), cancellationToken),
            CreateObstacleFinder = session =>
                new FirstReportWait(session, BuildRequest(session), TimeProvider.System).FindObstacleAsync,
            Execute = (session, change, cancellationToken) =>
                StartAsync(session, change.MoveReplica, session.Get(from), session.Get(to), cancellationToken),
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> StartAsync(
        Session session, MoveReplicaRequest request, ulong source, ulong target, CancellationToken cancellationToken)
    {
        var shardId = request.ShardId;
        var response = await session.Admin.MoveReplicaAsync(request, null, cancellationToken);
        var warning = FormatWarningSuffix(response.Value.Warning);
        var result = new ChangeCommand.Result(
            Message: $"shard {shardId} is moving from worker {source} to worker {target}{warning}",
            ProgressLabel: "moves",
            FinalMessage: $"shard {shardId} has moved from worker {source} to worker {target}{warning}")
        {
            Changed = true,
        };
        var move = new GoalMove { ShardId = shardId, SourceWorkerId = source, TargetWorkerId = target };
        return new GoalWait(session, new Goal { Move = move }).AddTo(result);
    }

    private static Command BuildCancel()
    {
        var shard = CreateShardArgument();
        DryRunRequest BuildRequest(Session session) => new()
        {
            CancelMove = new CancelMoveRequest { ShardId = session.GetRequired(shard) },
        };
        var command = new Command(
            "cancel", "Cancels the move or the requested repair of a shard, until the old replica's removal starts")
        {
            shard,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeRisk = async (session, cancellationToken) =>
            {
                // The dry run returns the warning of the real call as a note.
                var dryRun = await ChangeCommand.DryRunAsync(session, BuildRequest(session), cancellationToken);
                return dryRun.Notes.FirstOrDefault();
            },
            Execute = CancelAsync,
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> CancelAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var shardId = change.CancelMove.ShardId;
        var answer = await session.Admin.CancelMoveAsync(change.CancelMove, null, cancellationToken);
        var response = answer.Value;

        // The driver warns only if the target has already joined the shard, so that the move must be rolled back.
        var needsRollback = response.Warning.Length > 0;
        if (!needsRollback)
        {
            return new ChangeCommand.Result($"the move of shard {shardId} is cancelled") { Changed = answer.Changed };
        }

        var result = new ChangeCommand.Result(
            Message: $"the move of shard {shardId} is being rolled back{FormatWarningSuffix(response.Warning)}",
            ProgressLabel: "rollbacks",
            FinalMessage: $"the move of shard {shardId} has been rolled back")
        {
            Changed = answer.Changed,
        };
        return new GoalWait(session, new Goal { RolledBackShardId = shardId }).AddTo(result);
    }

    private static string FormatWarningSuffix(string warning) => warning.Length == 0 ? "" : $". {warning}";

    private static Argument<ulong> CreateShardArgument() => new("shard") { Description = "The shard's id" };
}
