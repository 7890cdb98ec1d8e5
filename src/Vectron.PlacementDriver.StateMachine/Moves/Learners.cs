using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// The rules for a replica without a vote. A move's target stays a learner until its source leaves, so the group needs
/// no more votes meanwhile, and still survives the loss of any zone.
/// </summary>
/// <remarks>
/// The flag belongs to the replica, and only a promotion or the replica's removal ends it. To a worker, a list that no
/// longer names the learner is the order to promote it.
/// </remarks>
internal static class Learners
{
    // A leader that leaves hands over to a voter, which then promotes. A smaller group gains nothing by the wait.
    private const int MinVoters = 3;

    /// <summary>Returns the shard with a new move's target as its learner, if the move can have one.</summary>
    public static Shard WithTargetIfSupported(IPlacementState state, Shard shard, ShardMove move)
    {
        var isSupported = move is { HasSource: true, HasTarget: true, RemovesFirst: false }
            && CanGroupTakeOne(state, shard)
            && state.FindWorker(move.TargetId) is { SupportsLearners: true };
        return isSupported ? WithStart(shard, move.TargetId) with { LearnerId = move.TargetId } : shard;
    }

    /// <summary>Whether a move's target would join a shard's group as a learner, if it supports that itself.</summary>
    public static bool CanGroupTakeOne(IPlacementState state, Shard shard) =>
        state.FeatureLevel >= Level13.Learners
        && shard.VoterCount >= MinVoters
        && shard.Replicas.All(id => state.FindWorker(id) is { SupportsLearners: true });

    /// <summary>Returns the shard with a record that a worker's replica began as a learner.</summary>
    public static Shard WithStart(Shard shard, ulong workerId) =>
        shard with { StartedAsLearners = [.. (shard.StartedAsLearners ?? []).Union([workerId]).Order()] };

    /// <summary>Returns the shard without the records of a worker that no longer hosts it.</summary>
    public static Shard Forget(Shard shard, ulong workerId) => !shard.BeganAsLearner(workerId) ? shard : shard with
    {
        LearnerId = shard.LearnerId == workerId ? null : shard.LearnerId,
        StartedAsLearners = CopyRecords.NullIfEmpty(shard.StartedAsLearners!.Value.Remove(workerId)),
    };

    /// <summary>The learner that a host's list names; 0 for none.</summary>
    /// <remarks>
    /// Outside the replicas, a worker runs its replica as its list says. One that began as a learner would crash as a
    /// voter, so its own list names it again while it leaves.
    /// </remarks>
    public static ulong GetListedId(Shard shard, ulong hostId)
    {
        if (shard.BeganAsLearner(hostId) && !shard.Replicas.Contains(hostId))
        {
            return hostId;
        }

        return shard.LearnerId is { } id && shard.Replicas.Contains(id) ? id : 0;
    }

    /// <summary>Whether a move's removal comes with a promotion, which then has passed the earlier phases.</summary>
    public static bool IsPromotedBy(Shard shard, ShardMove move) => shard.LearnerId == move.TargetId;

    /// <summary>
    /// Explains why a shard's learner, which has caught up once, may not get its vote now; else null.
    /// </summary>
    /// <remarks>For a moment, the group has all its voters and the learner, and needs a majority of those.</remarks>
    public static CodedMessage? FindObstacleToPromotion(IPlacementState state, Shard shard, ulong learnerId)
    {
        var learner = state.GetReplica(shard, learnerId);
        if (!learner.KeepsUp || !IsHeardFrom(learner))
        {
            return MessageCode.PromotionAwaitsLearner.With(learnerId);
        }

        var reliableCount = state.GetReplicas(shard)
            .Count(static replica => IsHeardFrom(replica) && !replica.Worker!.MayBeStoppedForMaintenance);
        return reliableCount > shard.Replicas.Length / 2
            ? null
            : MessageCode.PromotionAwaitsMajority.With(learnerId, reliableCount, shard.Replicas.Length);
    }

    /// <summary>Explains why a move of a shard that was left with a learner may not start; null if it may.</summary>
    public static CodedMessage? FindObstacleToStart(IPlacementState state, Shard shard, ulong sourceId, bool hasTarget)
    {
        if (shard.LearnerId is not { } learnerId)
        {
            return null;
        }

        var removesLearnerFirst = sourceId == learnerId && !(hasTarget && state.IsLive(shard, learnerId));
        return removesLearnerFirst ? null : MessageCode.ShardHasLearner.With(shard.Id, learnerId);
    }

    /// <summary>Finds a shard that needs a worker to keep the capability; null for none.</summary>
    public static Shard? FindDependentShard(IPlacementState state, Worker worker) =>
        worker.ShardIds.Select(state.FindShard).OfType<Shard>().FirstOrDefault(shard =>
            shard.BeganAsLearner(worker.Id)
            || shard.LearnerId is not null
            || (shard.Move is { } move && shard.BeganAsLearner(move.TargetId)));

    // A new leader of the driver may not have marked a silent worker as suspect yet.
    private static bool IsHeardFrom(in Replica replica) =>
        replica.TakesPart
        && replica.State.ClockUnixMs - replica.Worker!.LastHeartbeatUnixMs < replica.State.Settings.GetSuspectAfterMs();
}
