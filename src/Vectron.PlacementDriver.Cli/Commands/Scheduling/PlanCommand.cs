using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>plan</c>: shows what would move. <c>plan apply</c>: starts these moves.</summary>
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
                return PlanReport.Of(request, (await session.Admin.PlanMovesAsync(request, null, cancellationToken)).Value);
            });
    }

    private static Command BuildApply()
    {
        var hash = new Argument<string>("hash") { Description = "Hash of the plan, as shown by 'vectron-pd plan'" };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest { ApplyPlan = new ApplyPlanRequest { Hash = session.GetRequired(hash) } }),
            Execute = async (session, change, cancellationToken) =>
            {
                // Fetch the plan before applying it, because a plan omits moves that have already started. The hash
                // guarantees that the fetched plan is the plan being applied.
                var plan = session.Get(ChangeWaiter.WaitOption)
                    ? (await session.Admin.PlanMovesAsync(new PlanMovesRequest(), null, cancellationToken)).Value
                    : new PlanMovesResponse();
                var plannedShardIds = plan.Moves.Select(move => move.ShardId).ToHashSet();
                var response = await session.Admin.ApplyPlanAsync(change.ApplyPlan, null, cancellationToken);
                var startedMessage = response.Value.Begun switch
                {
                    0 => "no moves are needed",
                    1 => "1 move has started",
                    var moveCount => string.Create(CultureInfo.InvariantCulture, $"{moveCount} moves have started"),
                };
                if (response.Value.Begun == 0)
                {
                    return new ChangeCommand.Result(startedMessage);
                }

                return new ChangeCommand.Result(
                    startedMessage,
                    "moves of the plan",
                    picture => picture.Shards.Values.Count(shard => shard.Move is not null && plannedShardIds.Contains(shard.ShardId)),
                    $"{startedMessage}, and all have finished");
            },
            IsLongRunning = true,
        }.AttachTo(new Command("apply", "Starts the moves of a plan, if the plan is still current") { hash });
    }
}
