using System.CommandLine;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>rebalance</c>: starts a round of balancing.</summary>
internal static class RebalanceCommand
{
    private const string MoveKind = "rebalance";

    /// <summary>Builds the command.</summary>
    public static Command Build() => new ChangeCommand
    {
        BuildRequests = ChangeCommand.SingleRequest(_ => new DryRunRequest { Rebalance = new RebalanceRequest() }),
        Execute = async (session, change, cancellationToken) =>
        {
            var response = await session.Client.RebalanceAsync(change.Rebalance, null, cancellationToken);
            var suffix = response.Value is { Started: true, Message.Length: > 0 } ? $". {response.Value.Message}" : "";
            var picture = await ClusterStateReader.FetchAsync(session, cancellationToken);
            if (DescribeRound(response.Value.Started, picture) is not { } round)
            {
                return new ChangeCommand.Result(ExplainNotStarted(response.Value));
            }

            var doneMessage = $"{round}, and nothing is left to balance{suffix}";
            return new ChangeCommand.Result(round + suffix, "balancing moves", CountBalancingMoves, doneMessage)
            {
                HasMoreWork = async token => HasPlannedBalancingMoves(
                    (await session.Admin.PlanMovesAsync(new PlanMovesRequest(), null, token)).Value),
            };
        },
        IsLongRunning = true,
    }.AttachTo(new Command(MoveKind, "Starts a round of balancing that makes only safe moves"));

    /// <summary>
    /// Describes the round of balancing in progress; null if no round is running. The driver also starts rounds by
    /// itself.
    /// </summary>
    internal static string? DescribeRound(bool hasStarted, ClusterPicture picture)
    {
        if (hasStarted)
        {
            return "a round of balancing has started";
        }

        return CountBalancingMoves(picture) > 0 ? "a round of balancing was already in progress" : null;
    }

    private static int CountBalancingMoves(ClusterPicture picture) => picture.Shards.Values.Count(shard => shard.Move?.Kind == MoveKind);

    /// <summary>Explains why no round was started.</summary>
    internal static string ExplainNotStarted(RebalanceResponse response) =>
        $"nothing was moved: {(response.Message.Length > 0 ? response.Message : "this version of the driver does not say why; see 'vectron-pd plan'")}";

    /// <summary>
    /// Whether a plan may still have balancing moves. Only a few moves run at once, so more may start after the current
    /// moves finish. If the list of moves is truncated, this assumes that a balancing move was left out.
    /// </summary>
    internal static bool HasPlannedBalancingMoves(PlanMovesResponse plan) =>
        plan.Total > plan.Moves.Count || plan.Moves.Any(move => move.Kind == MoveKind);
}
