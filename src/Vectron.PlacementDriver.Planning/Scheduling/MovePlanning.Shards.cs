using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

// Answers the yes-or-no questions that decide whether a shard may get a move in this plan.
internal sealed partial class MovePlanning
{
    /// <summary>Whether this plan has a move for a shard.</summary>
    public bool IsPlanned(Shard shard) => plannedShardIds.Contains(shard.Id);

    /// <summary>Whether a shard has a move in this plan or in progress. Another move must wait for it.</summary>
    public bool HasPendingMove(Shard shard) => IsPlanned(shard) || shard.IsMoving;

    /// <summary>Whether a shard has neither a pending move nor another obstacle, such as a reshape.</summary>
    public bool CanPlanMove(Shard shard) => !IsPlanned(shard) && MoveStartRule.FindObstacle(Snapshot, shard) is null;

    /// <summary>
    /// Whether automatic balancing may make a move. It must not move a replica that an operator placed, or a shard with
    /// a stranded replica, or undo a recent repair. Nor may it use the shard's last spare worker if that worker has
    /// just joined, because a coming drain may need it as its target.
    /// </summary>
    public bool MayBalance(Shard shard, ulong sourceId, Worker target) =>
        !WasPlacedByHand(shard, sourceId)
        && (shard.Outsiders is null || !Snapshot.GetReplicas(shard).Any(static replica => replica.IsStranded))
        && !IsKeptByPlanAlone(shard, sourceId)
        && !HasJustLostDamagedCopy(shard, target)
        && !NewWorkerWait.DelaysMove(Snapshot, Context.GetMatchingWorkers(shard), shard, target);

    // Until all nodes are upgraded, the removal table must decide as the older ones do, and lets a disputed copy go.
    private bool IsKeptByPlanAlone(Shard shard, ulong workerId) =>
        Snapshot.FeatureLevel < Level14.KeptDisputes
        && CopyDamage.MayHoldLostWrites(Snapshot.GetReplica(shard, workerId));

    // The cause of the damage may still be there. The first member that left after the repair is the damaged one.
    private bool HasJustLostDamagedCopy(Shard shard, Worker worker) =>
        Snapshot.ClockUnixMs - shard.RepairedUnixMs < RepairConsent.RelapseMs
        && FindFirstToLeaveSince(shard, shard.RepairedUnixMs!.Value) == worker.Id;

    private static ulong FindFirstToLeaveSince(Shard shard, long unixMs) =>
        shard.FormerHosts.FirstOrDefault(host => host.WasMember && host.UnixMs >= unixMs).WorkerId;

    private static bool WasPlacedByHand(Shard shard, ulong workerId) => shard.PlacedByHand?.Contains(workerId) == true;

    /// <summary>Whether a new replica of a shard would be complete.</summary>
    public bool CanCopySafely(ulong shardId) => canCopySafely.IsTrueFor(shardId);

    private bool ComputeCanCopySafely(ulong shardId) =>
        Snapshot.FindShard(shardId) is { } shard
        && !Snapshot.CopyRules.NewReplicaMayBeEmpty(Snapshot, shard)
        && LeaderIndexRule.FindObstacle(Snapshot, shard) is null;

    /// <summary>
    /// Whether a silent worker has only lost contact with the driver: another worker still names it as a leader.
    /// </summary>
    public bool IsCutOff(ulong workerId) => isCutOff.IsTrueFor(workerId);

    private bool ComputeIsCutOff(ulong workerId) => MoveObstacle.FindWorkerStillFollowing(Snapshot, workerId) != 0;
}
