using System.CommandLine;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>rebalance</c>: starts a round of balancing.</summary>
internal static class RebalanceCommand
{
    private const string Kind = "rebalance";

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Change
    {
        BuildRequests = Change.SingleRequest(_ => new DryRunRequest { Rebalance = new RebalanceRequest() }),
        Execute = async (session, change, cancellationToken) =>
        {
            var answer = await session.Client.RebalanceAsync(change.Rebalance, null, cancellationToken);
            var suffix = answer.Value is { Started: true, Message.Length: > 0 } ? $". {answer.Value.Message}" : "";
            return DescribeRound(answer.Value.Started, await Pictures.FetchAsync(session, cancellationToken)) is { } round
                ? new Change.Done(round + suffix, "balancing moves", CountMoves, $"{round}, and nothing is left to balance{suffix}")
                {
                    HasMoreWork = async cancellationToken => IsPlanned((await session.Admin.PlanMovesAsync(
                        new PlanMovesRequest(), null, cancellationToken)).Value),
                }
                : new Change.Done(Explain(answer.Value));
        },
        IsLongRunning = true,
    }.AttachTo(new Command(Kind, "Starts a round of balancing that makes only safe moves"));

    /// <summary>
    /// Describes the round of balancing in progress; null if no round is running. The driver also starts rounds by
    /// itself.
    /// </summary>
    internal static string? DescribeRound(bool started, ClusterPicture picture) =>
        started ? "a round of balancing has started" : CountMoves(picture) > 0 ? "a round of balancing was already in progress" : null;

    private static int CountMoves(ClusterPicture picture) => picture.Shards.Values.Count(shard => shard.Move?.Kind == Kind);

    /// <summary>Explains why no round was started.</summary>
    internal static string Explain(RebalanceResponse response) =>
        $"nothing was moved: {(response.Message.Length > 0 ? response.Message : "this version of the driver does not say why; see vectron-pd plan")}";

    /// <summary>
    /// Whether a plan still has balancing moves. Only a few moves run at once, so more may start after the current
    /// moves finish.
    /// </summary>
    internal static bool IsPlanned(PlanMovesResponse plan) =>
        plan.Total > plan.Moves.Count || plan.Moves.Any(move => move.Kind == Kind);
}
