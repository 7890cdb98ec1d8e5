using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Holds a manual move back while its shard's leader has yet to report.</summary>
internal sealed class FirstReportWait(Session session, DryRunRequest move, TimeProvider time)
{
    // The other replicas of a new shard confirm that report with their next two heartbeats.
    private static readonly TimeSpan ConfirmationTime = TimeSpan.FromSeconds(11);

    private long? lastMissingTimestamp;

    /// <summary>Returns the driver's refusal if it may pass soon; otherwise null.</summary>
    public async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        var goal = new Goal { ReportedShardId = move.MoveReplica.ShardId };
        if ((await GoalWait.AskAsync(session, goal, cancellationToken)).Verdict == GoalVerdict.Pending)
        {
            lastMissingTimestamp = time.GetTimestamp();
        }

        if (lastMissingTimestamp is not { } missed || time.GetElapsedTime(missed) >= ConfirmationTime)
        {
            return null;
        }

        try
        {
            await ChangeCommand.DryRunAsync(session, new DryRunRequest(move) { SkipPlan = true }, cancellationToken);
            return null;
        }
        catch (PlacementDriverException refusal) when (refusal.StatusCode == StatusCode.FailedPrecondition)
        {
            return refusal.Detail;
        }
    }
}
