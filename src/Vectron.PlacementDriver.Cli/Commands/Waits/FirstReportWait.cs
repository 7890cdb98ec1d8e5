using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Finds out whether a manual move is refused only because its shard's leader has yet to report.</summary>
internal sealed class FirstReportWait(Session session, DryRunRequest move, TimeProvider time)
{
    // The driver's refusals have no code of their own. These two end with a leader's first report.
    private static readonly string[] MissingReportTexts =
        ["has never had a leader", "has yet to report its applied index"];

    // The other replicas of a new shard confirm that report with their next two heartbeats.
    private static readonly TimeSpan ConfirmationTime = TimeSpan.FromSeconds(11);

    private long? lastMissingTimestamp;

    /// <summary>Returns the driver's refusal if it may pass soon; otherwise null.</summary>
    public async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ChangeCommand.DryRunAsync(session, new DryRunRequest(move) { SkipPlan = true }, cancellationToken);
            return null;
        }
        catch (PlacementDriverException refusal) when (refusal.StatusCode == StatusCode.FailedPrecondition)
        {
            if (MissingReportTexts.Any(text => refusal.Detail.Contains(text, StringComparison.Ordinal)))
            {
                lastMissingTimestamp = time.GetTimestamp();
            }

            var mayPass = lastMissingTimestamp is { } missed && time.GetElapsedTime(missed) < ConfirmationTime;
            return mayPass ? refusal.Detail : null;
        }
    }
}
