using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Kind = Vectron.PlacementDriver.Protocol.Admin.V1.Goal.KindOneofCase;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Builds the response to a GetProgress that names a goal.</summary>
internal static class GoalResponses
{
    private static readonly Dictionary<string, MoveKind> KindsByName =
        Enum.GetValues<MoveKind>().ToDictionary(MoveName.Of);

    /// <summary>Judges the goal, and returns it with what the next call must send.</summary>
    public static GetProgressResponse Of(Goal asked, PlacementSnapshot state, CancellationToken cancellationToken)
    {
        // The request is the key of the shared answer, so it must not change.
        var goal = asked.Clone();
        var status = Check(goal, state, cancellationToken);
        goal.FollowedMoves.Clear();
        goal.FollowedMoves.AddRange(status.FollowedMoves.Select(move => new GoalMove
        {
            ShardId = move.ShardId,
            Kind = MoveName.Of(move.Kind),
            SourceWorkerId = move.SourceId,
            TargetWorkerId = move.TargetId,
        }));
        var response = Of(status, state);
        response.Goal = goal;
        return response;
    }

    /// <summary>Fills in the fields that every answer has.</summary>
    public static GetProgressResponse Of(GoalStatus status, PlacementSnapshot state) => new()
    {
        Revision = state.Revision,
        Remaining = status.Remaining,
        Verdict = (Protocol.Admin.V1.GoalVerdict)status.Verdict,
        Reason = status.Reason,
        ConfirmMs = status.ConfirmMs,
        ShardIdsToScrub = { status.ShardIdsToScrub },
    };

    private static GoalStatus Check(Goal goal, PlacementSnapshot state, CancellationToken token)
    {
        FollowedMove[] seen = [.. goal.FollowedMoves.Select(ToFollowedMove)];
        return goal.KindCase switch
        {
            Kind.DrainedWorkerId => DrainGoal.Check(state, ParseWorkerId(state, goal.DrainedWorkerId)),
            Kind.Decommissioned =>
                DecommissionGoal.Check(state, goal.Decommissioned.WorkerIds.Select(id => ParseWorkerId(state, id))),
            Kind.Split =>
                SplitGoal.Check(state, CollectionRequests.RequireValidName(goal.Split.Collection), goal.Split.Shards),
            Kind.Members => CheckMembers(goal.Members, state),
            Kind.Replacement => CheckReplacement(goal.Replacement, state, seen, token),
            Kind.Rules => CheckRules(goal.Rules, state, seen, token),
            Kind.PlanFinished when goal.PlanFinished => PlanGoal.Check(state, seen, token),
            Kind.Balanced when goal.Balanced => BalanceGoal.Check(state, seen, token),
            Kind.Move => ManualMoveGoals.CheckMove(
                state, RequireShardId(state, goal.Move.ShardId), goal.Move.SourceWorkerId, goal.Move.TargetWorkerId),
            Kind.RolledBackShardId =>
                ManualMoveGoals.CheckRollback(state, RequireShardId(state, goal.RolledBackShardId)),
            Kind.ReportedShardId =>
                ManualMoveGoals.CheckFirstReport(state, RequireShardId(state, goal.ReportedShardId)),
            Kind.FreezeMayEnd when goal.FreezeMayEnd => FreezeGoal.Check(state),
            _ => throw RpcStatus.InvalidArgument("goal must name one kind of goal"),
        };
    }

    private static GoalStatus CheckReplacement(
        WorkerReplacement goal, PlacementSnapshot state, FollowedMove[] seen, CancellationToken token)
    {
        var workerId = ParseWorkerId(state, goal.WorkerId);
        if (goal.Before is null)
        {
            var sizes = ReplacementGoal.FindShards(state, workerId)
                .Select(shard => new ShardSize { ShardId = shard.ShardId, Members = shard.Members });
            goal.Before = new ShardSizes { Shards = { sizes } };
        }

        var before = goal.Before.Shards.Select(shard => (shard.ShardId, shard.Members));
        return ReplacementGoal.Check(state, workerId, before, seen, token);
    }

    private static GoalStatus CheckMembers(WantedMembers goal, PlacementSnapshot state)
    {
        var members = new SetWorkerPool(goal.Pool, [.. goal.Workers], Forced: false);
        new RequestValidator().EnsureValid(members);
        return PoolGoal.Check(state, members.Pool, members.Workers);
    }

    private static GoalStatus CheckRules(
        WantedRules goal, PlacementSnapshot state, FollowedMove[] seen, CancellationToken token)
    {
        var name = CollectionRequests.RequireValidName(goal.Collection);
        var rules = goal.Rules ?? throw RpcStatus.InvalidArgument("rules are required");
        return RulesGoal.Check(state, name, rules.ReplicationFactor, PlacementRequests.ToPlacement(rules), seen, token);
    }

    private static FollowedMove ToFollowedMove(GoalMove move) => KindsByName.TryGetValue(move.Kind, out var kind)
        ? new(move.ShardId, kind, move.SourceWorkerId, move.TargetWorkerId)
        : throw RpcStatus.InvalidArgument($"the kind of a move must be one of {string.Join(", ", KindsByName.Keys)}");

    // A worker or shard that is gone may have reached its goal, but one that never existed is a mistake.
    private static ulong ParseWorkerId(PlacementSnapshot state, string text)
    {
        var validator = new RequestValidator();
        var id = validator.ParseWorkerId(text);
        validator.EnsureValid();
        return id > 0 && id < state.NextWorkerId ? id : throw RpcStatus.NotFound(WorkerRule.NotFound(id));
    }

    private static ulong RequireShardId(PlacementSnapshot state, ulong id) =>
        id >= (state.FirstShardId ?? 1) && id < state.NextShardId
            ? id
            : throw RpcStatus.NotFound($"shard {id} not found");
}
