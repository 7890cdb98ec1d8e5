using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>moves</c>: lists the moves in progress, and starts or cancels a move manually.</summary>
internal static class MovesCommand
{
    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() => new Command("moves", "Lists the moves in progress: their phase, what they wait for, and the time left") { BuildStart(), BuildCancel() }.WithReport(
        async (session, cancellationToken) => MovesReport.Of((await session.Admin.GetProgressAsync(
            new GetProgressRequest(), null, cancellationToken)).Value));

    private static Command BuildStart()
    {
        var shard = CreateShardArgument();
        var from = WorkerReference.CreateOption<ulong>("--from", "The source worker", isRequired: true);
        var to = WorkerReference.CreateOption<ulong>("--to", "The target worker", isRequired: true);
        DryRunRequest BuildRequest(Session session) => new()
        {
            MoveReplica = new MoveReplicaRequest
            {
                ShardId = session.GetRequired(shard),
                SourceWorkerId = Display.Format(session.Get(from)),
                TargetWorkerId = Display.Format(session.Get(to)),
            },
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeRisk = (session, cancellationToken) => DiscardWarning.DescribeMoveAsync(session, BuildRequest(session), cancellationToken),
            Execute = async (session, change, cancellationToken) =>
            {
                var (id, source, target) = (session.GetRequired(shard), session.Get(from), session.Get(to));
                var warning = FormatWarningSuffix((await session.Admin.MoveReplicaAsync(change.MoveReplica, null, cancellationToken)).Value.Warning);
                return new ChangeCommand.Result(
                    $"shard {id} is moving from worker {source} to worker {target}{warning}",
                    "moves",
                    CountRemaining: picture =>
                        HasMoved(picture.Shards.GetValueOrDefault(id), source, target) ? 0 : 1,
                    $"shard {id} has moved from worker {source} to worker {target}{warning}")
                {
                    // The wait calls this function only while the replica has not moved.
                    FindAbortReason = picture => FindMove(picture, id) is null ? $"the move of shard {id} ended without moving the replica: see 'vectron-pd history --shard {id}'" : null,
                };
            },
            IsLongRunning = true,
        }.AttachTo(new Command("start", "Moves one replica, under the same safety rules as balancing") { shard, from, to });
    }

    private static Command BuildCancel()
    {
        var shard = CreateShardArgument();
        DryRunRequest BuildRequest(Session session) => new() { CancelMove = new CancelMoveRequest { ShardId = session.GetRequired(shard) } };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeRisk = async (session, cancellationToken) => (await ChangeCommand.DryRunAsync(session, BuildRequest(session), cancellationToken)).Notes.FirstOrDefault(),
            Execute = async (session, change, cancellationToken) =>
            {
                var id = session.GetRequired(shard);
                var warning = (await session.Admin.CancelMoveAsync(change.CancelMove, null, cancellationToken)).Value.Warning;

                // The driver warns only if the target has already joined the shard. It then rolls the move back.
                if (warning.Length == 0)
                {
                    return new ChangeCommand.Result($"the move of shard {id} is cancelled");
                }

                return new ChangeCommand.Result(
                    $"the move of shard {id} is being rolled back{FormatWarningSuffix(warning)}",
                    "rollbacks",
                    // A rollback is a move without a target (id 0), which removes the new replica.
                    CountRemaining: picture => FindMove(picture, id) is { TargetWorkerId: 0 } ? 1 : 0,
                    $"the move of shard {id} has been rolled back");
            },
            IsLongRunning = true,
        }.AttachTo(new Command("cancel", "Cancels the move of a shard; refused once the removal of the old replica has started") { shard });
    }

    // The move is done once the target has replaced the source as a replica, and no move from the source is left.
    private static bool HasMoved(ShardView? shard, ulong source, ulong target) =>
        shard is not null && shard.Replicas.Contains(target) && !shard.Replicas.Contains(source) && shard.Move?.SourceWorkerId != source;

    private static MoveView? FindMove(ClusterPicture picture, ulong shardId) => picture.Shards.GetValueOrDefault(shardId)?.Move;

    private static string FormatWarningSuffix(string warning) => warning.Length == 0 ? "" : $". {warning}";

    private static Argument<ulong> CreateShardArgument() => new("shard") { Description = "The shard's id" };
}
