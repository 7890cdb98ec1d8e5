using System.Globalization;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Decision = Vectron.PlacementDriver.Protocol.Admin.V1.Decision;
using SchedulingPause = Vectron.PlacementDriver.Protocol.Admin.V1.SchedulingPause;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Builds the responses of <see cref="OperationsService"/>.</summary>
internal static class OperationsResponses
{
    // This limit is generous for a human reader, and keeps a response far below gRPC's 4 MiB limit.
    private const int MaxListedItems = 1_000;

    public static ExplainShardResponse Of(ShardExplanation explanation)
    {
        var response = new ExplainShardResponse { Revision = explanation.Revision };
        response.Sentences.AddRange(explanation.Sentences);
        response.Decisions.AddRange(explanation.Decisions.Select(decision => new Decision
        {
            Decider = decision.Decider,
            Verdict = decision.Verdict switch { Verdict.Yes => "yes", Verdict.Throttle => "throttle", _ => "no" },
            Sentence = decision.Reason,
        }));
        return response;
    }

    /// <summary>Describes a plan.</summary>
    /// <param name="plan">The planned moves.</param>
    /// <param name="snapshot">The real state.</param>
    /// <param name="hypotheticalState">The state with some workers assumed draining or down; null for none.</param>
    /// <param name="canApply">Whether to include the hash with which an operator can apply the plan.</param>
    public static PlanMovesResponse Of(MovePlan plan, PlacementSnapshot snapshot, PlacementSnapshot? hypotheticalState, bool canApply)
    {
        var response = new PlanMovesResponse
        {
            Revision = plan.Revision,
            Hash = canApply ? plan.Hash : "",
            Total = plan.Moves.Length,
            Partial = plan.IsPartial,
        };
        response.Moves.AddRange(plan.Moves.Take(MaxListedItems).Select(move => new PlannedMove
        {
            ShardId = move.ShardId,
            Kind = MoveName.Of(move.Kind),
            SourceWorkerId = move.SourceId,
            TargetWorkerId = move.TargetId,
            ShardEpoch = move.Epoch,
            Reason = hypotheticalState is null ? move.Reason : move.Reason.ToForecast(),
        }));
        response.Sentences.AddRange(plan.Describe(snapshot, hypotheticalState));
        return response;
    }

    public static CanStopResponse Of(StopForecast forecast, long revision)
    {
        var response = new CanStopResponse
        {
            CanStop = forecast.CanStop,
            Shards = forecast.ShardCount,
            ShardsLosingQuorum = forecast.ShardsLosingQuorum.Length,
            ShardsLosingLastCopy = forecast.ShardsLosingLastCopy.Length,
            ShardsLosingRedundancy = forecast.ShardsLosingRedundancy.Length,
            ShardsWithoutQuorumAlready = forecast.ShardsWithoutQuorum.Length,

            // Shards whose lost replicas could not be replaced on other workers.
            ShardsWithoutRefill = forecast.UnrepairableShards.Length,

            // Shards whose routes include one of the workers to be stopped.
            ShardsRouted = forecast.RoutedShardCount,

            // Shards that would lose their quorum if all other workers in maintenance stopped too.
            ShardsLosingQuorumWithMaintenance = forecast.LosingQuorumWithMaintenanceCount,
            ConflictingWorkerIds = { forecast.ConflictingWorkerIds },
            Revision = revision,
        };
        response.Sentences.AddRange(forecast.Sentences);
        response.WorkerIds.AddRange(forecast.WorkerIds.Select(id => id.ToString(CultureInfo.InvariantCulture)));

        // LosingQuorum must not be empty when the workers cannot stop, because released clients then read its first
        // entry. So if no shard loses its quorum, the field lists the shards that lose their last copy.
        var endangeredShards = forecast.ShardsLosingQuorum.IsEmpty
            ? forecast.ShardsLosingLastCopy
            : forecast.ShardsLosingQuorum;
        response.LosingQuorum.AddRange(endangeredShards.Take(MaxListedItems));
        return response;
    }

    public static GetProgressResponse Of(MoveProgress progress, PlacementSnapshot snapshot)
    {
        var response = new GetProgressResponse
        {
            Revision = progress.Revision,

            // OnTheirWay counts the moves in progress. Wanted counts the moves that are needed but not started.
            OnTheirWay = progress.MovingShards.Length,
            Wanted = progress.PlannedCount,
            CompletedLately = progress.RecentlyCompletedCount,
            BytesLeft = progress.RemainingBytes,
            MsLeft = progress.RemainingMs,
            Partial = progress.IsPartial,
        };
        response.Sentences.AddRange(progress.Describe(snapshot));
        response.Moves.AddRange(progress.MovingShards.Take(MaxListedItems).Select(shard => DescribeMove(snapshot, shard)));
        return response;
    }

    public static GetSchedulingResponse DescribeScheduling(PlacementSnapshot snapshot, HealthReport health)
    {
        var response = new GetSchedulingResponse
        {
            // Describes the replicas that might lack vectors.
            DoubtfulCopies = string.Join("; ", health.Findings.Where(finding => finding.CheckName == "copies").Select(finding => finding.Problem)),
        };
        response.WorkersWithTooLongLists.AddRange(AssignmentListSize.FindUndeliverable(snapshot));
        response.Pauses.AddRange(snapshot.Pauses.Select(pause => new SchedulingPause
        {
            Kind = SchedulingKindName.Of(pause.Kind),
            SinceUnixMs = pause.SinceUnixMs,
            Reason = pause.Reason,
        }));
        if (snapshot.Freeze is { } freeze)
        {
            response.Freeze = new Protocol.Admin.V1.ClusterFreeze
            {
                SinceUnixMs = freeze.SinceUnixMs,
                Reason = LostState.DescribeFreeze(snapshot),

                // The highest ids and epoch that appeared in heartbeats but are unknown to this state; 0 for none.
                SeenWorkerId = freeze.SeenWorkerId,
                SeenShardId = freeze.SeenShardId,
                SeenShardEpoch = freeze.SeenShardEpoch,
            };
            var review = FreezeReview.Of(snapshot, freeze);
            response.Freeze.DivergingShardIds.AddRange(review.ShardsWithDifferentMembers.Take(MaxListedItems));

            // Shards whose leaders have not reported their members since the freeze.
            response.Freeze.UnheardShards = review.UnreportedShards.Length;
            response.Freeze.Obstacles.AddRange(review.Obstacles.Select(obstacle => obstacle.ToString()));
        }

        return response;
    }

    private static MoveOnItsWay DescribeMove(PlacementSnapshot snapshot, Shard shard)
    {
        var move = shard.Move!;
        return new MoveOnItsWay
        {
            ShardId = shard.Id,
            Collection = shard.Collection,
            Kind = MoveName.Of(move.Kind),
            SourceWorkerId = move.SourceId,
            TargetWorkerId = move.TargetId,
            Phase = MoveName.Of(move.Phase),
            StartedUnixMs = move.StartedUnixMs,
            PhaseSinceUnixMs = move.PhaseSinceUnixMs,
            Attempts = move.Attempts,
            WaitsFor = MoveProgress.DescribeWait(snapshot, shard),
            Reason = move.Reason,
        };
    }
}
