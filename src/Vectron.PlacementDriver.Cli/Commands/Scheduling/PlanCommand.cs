using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>plan</c>: shows what would move. <c>plan apply</c>: starts these moves.</summary>
/// <remarks>
/// A <see cref="DryRunRequest"/> only wraps a change. With <c>--dry-run</c> the change is simulated. Otherwise
/// <see cref="ChangeCommand.Execute"/> unwraps it and carries it out.
/// </remarks>
internal static class PlanCommand
{
    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build()
    {
        var showAll = new Option<bool>("--whole") { Description = "Show all moves, not only those that can start now" };
        var draining = WorkerReference.CreateOption<string[]>("--drain", "Assume that this worker is draining; may be repeated");
        var down = WorkerReference.CreateOption<string[]>("--down", "Assume that this worker is permanently down; may be repeated");
        return new Command("plan", "Shows what the driver would move") { showAll, draining, down, BuildApply() }.WithReport(
            async (session, cancellationToken) =>
            {
                var request = new PlanMovesRequest
                {
                    Whole = session.Get(showAll),
                    DrainingWorkerIds = { session.Get(draining) ?? [] },
                    DownWorkerIds = { session.Get(down) ?? [] },
                };
                await VersionGuard.CheckClusterAsync(session, cancellationToken);
                var response = await session.Admin.PlanMovesAsync(request, call: null, cancellationToken);
                return PlanReport.Of(request, response.Value);
            });
    }

    private static Command BuildApply()
    {
        var hash = new Argument<string>("hash") { Description = "Hash of the plan, as shown by 'vectron-pd plan'" };
        var command = new Command("apply", "Starts the moves of a plan, if the plan is still current") { hash };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                ApplyPlan = new ApplyPlanRequest { Hash = session.GetRequired(hash) },
            }),
            Execute = ApplyAsync,
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> ApplyAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        List<PlannedMove> moves = [];
        if (session.Get(ChangeWaiter.WaitOption))
        {
            // Fetch the plan before applying it, because a plan omits moves that have already started. The hash
            // guarantees that the fetched plan is the plan being applied.
            var plan = await session.Admin.PlanMovesAsync(new PlanMovesRequest(), call: null, cancellationToken);
            moves = [.. plan.Value.Moves];
        }

        var response = await session.Admin.ApplyPlanAsync(change.ApplyPlan, call: null, cancellationToken);
        var moveCount = response.Value.Begun;
        if (moveCount == 0)
        {
            return new ChangeCommand.Result("no moves are needed")
            {
                Changed = response.Changed,
                AddFields = report => report with { StartedMoves = 0 },
            };
        }

        var startedMessage = moveCount == 1
            ? "1 move has started"
            : string.Create(CultureInfo.InvariantCulture, $"{moveCount} moves have started");
        if (moveCount < moves.Count)
        {
            // The driver does not say which moves it has left out.
            var picture = await ClusterStateReader.FetchAsync(session, cancellationToken);
            moves = [.. moves.Where(move => picture.Shards.GetValueOrDefault(move.ShardId)?.Move is not null)];
        }

        var result = new ChangeCommand.Result(
            startedMessage,
            ProgressLabel: "moves of the plan",
            FinalMessage: $"{startedMessage}, and all have finished")
        {
            Changed = true,
            AddFields = report => report with { StartedMoves = moveCount },
        };
        var followedMoves = moves.Select(move => new GoalMove
        {
            ShardId = move.ShardId,
            Kind = move.Kind,
            SourceWorkerId = move.SourceWorkerId,
            TargetWorkerId = move.TargetWorkerId,
        });
        return new GoalWait(session, new Goal { PlanFinished = true, FollowedMoves = { followedMoves } }).AddTo(result);
    }
}
