using System.Globalization;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Decision = Vectron.PlacementDriver.Protocol.Admin.V1.Decision;
using SchedulingPause = Vectron.PlacementDriver.Protocol.Admin.V1.SchedulingPause;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Builds the responses of <see cref="OperationsService"/>.</summary>
internal static class OperationsResponses
{
    // This limit is generous for a human reader, and keeps a response far below gRPC's 4 MiB limit.
    private const int MaxListedItems = 1_000;

    public static ExplainShardResponse Of(ShardExplanation explanation, Shard shard)
    {
        var formerMemberIds = shard.FormerHosts.Where(host => host.WasMember).Select(host => host.WorkerId);
        var response = new ExplainShardResponse
        {
            Revision = explanation.Revision,
            FormerMembers = new FormerMembers { WorkerIds = { formerMemberIds } },
            OperatorObstacle = explanation.OperatorObstacle ?? "",
        };
        response.Sentences.AddRange(explanation.Sentences);
        response.Decisions.AddRange(explanation.Decisions.Select(decision => new Decision
        {
            Decider = decision.Decider,
            Verdict = GetVerdictName(decision.Verdict),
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
        List<string> waitReasons = [];
        response.Sentences.AddRange(plan.Describe(snapshot, hypotheticalState, waitReasons));
        response.WaitReasons.AddRange(waitReasons);
        return response;
    }

    /// <summary>Describes a plan of all moves for the real state, and what it leaves uneven.</summary>
    public static PlanMovesResponse OfWholePlan(MovePlan plan, PlacementSnapshot snapshot)
    {
        var response = Of(plan, snapshot, hypotheticalState: null, canApply: false);
        if (Imbalance.Find(snapshot, plan) is { } imbalance)
        {
            response.Imbalance = imbalance.Explanation;
            response.ImbalanceNeedsOperator = imbalance.NeedsOperator;
        }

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

        // If the workers cannot stop, clients read the first entry of LosingQuorum, so the field needs an entry.
        // If no shard loses its quorum, the field therefore lists the shards that lose their last copy.
        var endangeredShards = forecast.ShardsLosingQuorum.IsEmpty
            ? forecast.ShardsLosingLastCopy
            : forecast.ShardsLosingQuorum;
        response.LosingQuorum.AddRange(endangeredShards.Take(MaxListedItems));
        return response;
    }

    public static GetProgressResponse Of(MoveProgress progress, PlacementSnapshot snapshot)
    {
        List<string> waitReasons = [];
        var (status, sentences) = progress.Judge(snapshot, waitReasons);
        var response = GoalResponses.Of(status, snapshot);

        // OnTheirWay counts the moves in progress. Wanted counts the moves that are needed but not started.
        response.OnTheirWay = progress.MovingShards.Length;
        response.Wanted = progress.PlannedCount;
        response.CompletedLately = progress.RecentlyCompletedCount;
        response.BytesLeft = progress.RemainingBytes;
        response.MsLeft = progress.RemainingMs;
        response.Partial = progress.IsPartial;
        response.Outlook = progress.Outlook;
        response.Sentences.AddRange(sentences);
        response.WaitReasons.AddRange(waitReasons);
        var listedShards = progress.MovingShards.Take(MaxListedItems);
        response.Moves.AddRange(listedShards.Select(shard => DescribeMove(snapshot, shard)));
        return response;
    }

    public static string DescribeDoubtfulCopies(HealthReport health)
    {
        // The check "copies" finds the replicas that might lack vectors.
        var copyProblems = health.Findings
            .Where(finding => finding.CheckName == Checks.Copies.Name)
            .Select(finding => finding.Problem);
        return string.Join("; ", copyProblems);
    }

    /// <summary>Describes the pauses and the freeze.</summary>
    public static GetSchedulingResponse DescribeScheduling(PlacementSnapshot snapshot)
    {
        var response = new GetSchedulingResponse();
        response.Pauses.AddRange(snapshot.Pauses.Select(pause => new SchedulingPause
        {
            Kind = SchedulingKindName.Of(pause.Kind),
            SinceUnixMs = pause.SinceUnixMs,
            Reason = pause.Reason,
        }));
        if (snapshot.Freeze is { } freeze)
        {
            response.Freeze = DescribeFreeze(snapshot, freeze);
        }

        return response;
    }

    private static string GetVerdictName(Verdict verdict) => verdict switch
    {
        Verdict.Yes => "yes",
        Verdict.Throttle => "throttle",
        _ => "no",
    };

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

    private static Protocol.Admin.V1.ClusterFreeze DescribeFreeze(
        PlacementSnapshot snapshot, StateMachine.Freezing.ClusterFreeze freeze)
    {
        var review = FreezeReview.Of(snapshot, freeze);
        return new Protocol.Admin.V1.ClusterFreeze
        {
            SinceUnixMs = freeze.SinceUnixMs,
            Reason = LostState.DescribeFreeze(snapshot),
            DivergingShardIds = { review.ShardsWithDifferentMembers.Take(MaxListedItems) },
            Obstacles = { review.Obstacles.Select(obstacle => obstacle.ToString()) },

            // The highest ids and epoch that appeared in heartbeats but are unknown to this state; 0 for none.
            SeenWorkerId = freeze.SeenWorkerId,
            SeenShardId = freeze.SeenShardId,
            SeenShardEpoch = freeze.SeenShardEpoch,

            // Shards whose leaders have not reported their members since the freeze.
            UnheardShards = review.UnreportedShards.Length,
        };
    }
}
