using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>rebalance</c>: starts a round of balancing.</summary>
internal static class RebalanceCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build() => new ChangeCommand
    {
        BuildRequests = ChangeCommand.SingleRequest(_ => new DryRunRequest { Rebalance = new RebalanceRequest() }),
        Execute = ExecuteAsync,
        IsLongRunning = true,
    }.AttachTo(new Command("rebalance", "Starts a round of balancing that makes only safe moves"));

    private static async Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var answer = await session.Client.RebalanceAsync(change.Rebalance, null, cancellationToken);
        var result = await DescribeAsync(session, answer.Value, cancellationToken);
        return result with
        {
            Changed = answer.Changed,
            AddFields = report => report with { StartedRound = answer.Value.Started },
        };
    }

    private static async Task<ChangeCommand.Result> DescribeAsync(
        Session session, RebalanceResponse response, CancellationToken cancellationToken)
    {
        var picture = await ClusterStateReader.FetchAsync(session, cancellationToken);
        var goal = new Goal { Balanced = true };
        if (DescribeRound(response.Started, picture) is not { } roundDescription)
        {
            // Moves may still be due, and only wait for others to end.
            var notStarted = new ChangeCommand.Result(
                Message: $"nothing was moved: {response.Message}",
                ProgressLabel: "balancing moves",
                FinalMessage: "nothing is left to balance");
            return new GoalWait(session, goal) { IdleMessage = notStarted.Message }.AddTo(notStarted);
        }

        var driverNote = FormatNoteOnNewRound(response);
        var result = new ChangeCommand.Result(
            Message: roundDescription + driverNote,
            ProgressLabel: "balancing moves",
            FinalMessage: $"{roundDescription}, and nothing is left to balance{driverNote}");
        return new GoalWait(session, goal) { ShowsEstimate = true }.AddTo(result);
    }

    // Returns the driver's message as a sentence to append; empty if there is no message or no new round.
    private static string FormatNoteOnNewRound(RebalanceResponse response) =>
        response.Started && response.Message.Length > 0 ? $". {response.Message}" : "";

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

        // A round also starts the moves that a collection's rules need.
        var isBalancing = picture.Shards.Values.Any(shard => shard.Move?.Kind is "rebalance" or "rule move");
        return isBalancing ? "a round of balancing was already in progress" : null;
    }
}
