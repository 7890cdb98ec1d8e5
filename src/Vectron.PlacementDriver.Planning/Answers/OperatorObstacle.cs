using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Tells a shard that only an operator can help from one whose move may still come.</summary>
/// <remarks>A pause, a freeze and a silent worker count as passing. In doubt, the move may still come.</remarks>
internal static class OperatorObstacle
{
    /// <summary>Explains why a shard cannot get or end its move until an operator acts; otherwise null.</summary>
    public static string? Find(PlacementSnapshot snapshot, Shard shard)
    {
        var isBusy = shard is not { ReshapeId: 0, Bootstrapped: true, Retiring: false };
        var hasSilentMember = shard.Replicas.Any(id => snapshot.Workers[id] is { IsServing: false, IsRetired: false });
        if (isBusy || hasSilentMember || snapshot.Freeze is not null)
        {
            return null;
        }

        if (shard.Move is { } move)
        {
            return FindForRunningMove(snapshot, shard, move) is { } obstacle
                ? Wording.ToSentence(obstacle.ToString())
                : null;
        }

        // A shard that is not intact waits for its repair, whose own wait decides.
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: false);
        var waits = Array.FindAll(ShardOutlook.FindWaits(planning, shard), wait => wait.Reason != WaitReason.NotIntact);
        if (waits.Length == 0 || planning.IsPlanned(shard) || !waits.All(wait => Lasts(snapshot, wait)))
        {
            return null;
        }

        return string.Join(' ', waits.Select(wait => WaitExplainer.Explain(snapshot, wait).Text).Distinct());
    }

    // The other phases end by themselves, and so does a move with a member that is not live.
    private static CodedMessage? FindForRunningMove(PlacementSnapshot snapshot, Shard shard, ShardMove move)
    {
        if (move.Phase == MovePhase.RemovalDue && RepairMoves.IsUnderWay(shard))
        {
            return new RepairOutlook(snapshot).FindNeedForOperator(shard)?.Reason;
        }

        var hasOnlyRemovalLeft = move is { Phase: MovePhase.RemovalDue, HasTarget: true, RemovesFirst: false };
        if (!hasOnlyRemovalLeft || snapshot.CountLiveReplicas(shard) < shard.Replicas.Length)
        {
            return null;
        }

        var rules = snapshot.CopyRules;
        var obstacle = rules.FindObstacleToLeaving(snapshot, shard, move);
        if (rules.IsOrMayBecomeProven(snapshot.GetReplica(shard, move.TargetId)))
        {
            // A proof may come from a running scrubber, but only an operator clears a mark.
            var isKeptForMark = shard.FindMarkedReplica() != 0 && !snapshot.GetReplica(shard, move.SourceId).IsMarked;
            return isKeptForMark ? obstacle : null;
        }

        // The move will be rolled back. The driver may then try another target, unless an operator chose this one.
        return move.IsByHand(snapshot) || rules.NewReplicaMayBeEmpty(snapshot, shard) ? obstacle : null;
    }

    private static bool Lasts(PlacementSnapshot snapshot, Wait wait) => wait.Reason switch
    {
        WaitReason.NeedsOperator or WaitReason.Disputed or WaitReason.LeaderIndex => true,
        WaitReason.Repair => new RepairOutlook(snapshot).FindNeedForOperator(wait.Shard) is not null,
        WaitReason.NoMajority => HasRetiredHalf(snapshot, wait.Shard),

        // A surplus replica is kept only until a scrub, which a running scrubber provides.
        WaitReason.CopyKept => wait.Shard.Replicas.Length <= wait.Shard.ReplicationFactor,
        WaitReason.NoTarget =>
            RefusalExplainer.ExplainIfNoEligibleWorker(snapshot, wait) is not null && !MayGetTarget(snapshot, wait),
        WaitReason.NoWorkerForThirdReplica => !MayGetTarget(snapshot, wait),
        _ => false,
    };

    private static bool HasRetiredHalf(PlacementSnapshot snapshot, Shard shard) =>
        !snapshot.IsMajority(shard, static replica => !replica.IsDiskLost);

    // Whether a worker is refused only for now.
    private static bool MayGetTarget(PlacementSnapshot snapshot, Wait wait)
    {
        var shard = wait.Shard;
        var rules = snapshot.Collections[shard.Collection].Placement;
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false);
        return snapshot.Workers.Values
            .Where(worker => worker is { IsRetired: false, IsDraining: false, IsSearchOnly: false })
            .Where(worker => rules.Allows(worker) && !shard.IsHost(worker.Id))
            .Where(worker => !ReturnRule.IsBarred(snapshot, shard, worker))
            .Select(worker => new PlacementRequest(context, worker, shard, wait.Kind, wait.WorkerId))
            .Any(request => IsPassing(DeciderChain.FindObjectingDecider(request)?.ShortReason.Code));
    }

    /// <summary>Whether a decider's refusal ends without an operator.</summary>
    public static bool IsPassing(MessageCode? refusal) => refusal
        is MessageCode.WorkersUnhealthy
        or MessageCode.WorkersJoining
        or MessageCode.WorkersHanging
        or MessageCode.WorkersStaying
        or MessageCode.WorkersUnsteady
        or MessageCode.WorkersBusy
        or MessageCode.WorkersAwaitingGroup
        or MessageCode.WorkersThatFailed;
}
