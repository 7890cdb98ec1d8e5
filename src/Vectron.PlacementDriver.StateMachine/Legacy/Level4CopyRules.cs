using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>The rules for copies at feature level 4, where they differ from today's. Never change them.</summary>
/// <remarks>
/// Up to this level, a shard has no reasons, but lists of its copies (<see cref="Level4Records"/>): the
/// <em>complete</em> ones are believed to hold all vectors, and the <em>proven</em> ones are known to hold them. A
/// scrub's mark or a restart does not by itself remove a copy from these lists.
/// </remarks>
internal partial class Level4CopyRules : CopyRules
{
    public override CopyReason GetReason(in Replica replica) => replica.DerivedReason;

    // After a restart, the driver must first learn which writes the replica missed.
    public override bool IsCredible(in Replica replica)
    {
        var awaitsRestartCheck = replica.HasJustRestarted && IsProofRequired(replica.State);
        return !replica.HasEvidence && !awaitsRestartCheck;
    }

    // These levels allow no doubt here.
    public override bool IsCredibleIgnoringTrustSetting(in Replica replica) =>
        !replica.HasJustRestarted && replica.Reason == CopyReason.None;

    // The replica is unproven because no list names it.
    public override Shard WithUnprovenCopy(PlacementDraft draft, Shard shard, ulong workerId, bool isNewcomer) =>
        isNewcomer ? shard.WithNewcomer(workerId) : shard;

    public override Shard WithOriginalMembers(Shard shard, ImmutableArray<ulong> originalIds) =>
        shard with { CompleteCopies = originalIds, ProvenCopies = originalIds };

    public override Shard WithMark(Shard shard, CopyRecord mark) => shard.WithLegacyMark(mark.WorkerId, isMarked: true);

    public override Shard WithProof(IPlacementState state, Shard shard, ulong workerId) =>
        shard.WithLegacyProof(state, workerId);

    // A surplus replica leaves without a scrub.
    public override Shard WithSurplusConditions(PlacementDraft draft, Shard shard, bool acceptsLoss) =>
        shard.Surplus is null ? shard : shard with { Surplus = null };

    // The indexes are set aside until Level4RestartCheck has compared them.
    public override Worker WithIndexesAfterRestart(PlacementDraft draft, Worker before, Worker registered) =>
        registered with { Indexes = null, EarlierIndexes = Level4RestartCheck.GetIndexesBeforeRestart(draft, before) };

    public override void HandleRestart(PlacementDraft draft, Worker worker)
    {
        // A later heartbeat judges the restart, in Level4RestartCheck.
    }

    public override void HandleGainOfFullSnapshots(PlacementDraft draft, Worker before) =>
        Level4Evidence.HandleGainOfFullSnapshots(draft, before);

    public override void ApplyHeartbeat(PlacementDraft draft, Worker before, RecordHeartbeat heartbeat) =>
        Level4Evidence.ApplyHeartbeat(draft, before, heartbeat.RunningShards);

    public override void HandleHungReplicas(PlacementDraft draft, Worker worker, IEnumerable<ulong> shardIds) =>
        Level4Distrust.DistrustHung(draft, worker, shardIds);

    public override Shard ProveIfPossible(in Replica replica) => Level4Proof.ProveIfPossible(replica);
}
