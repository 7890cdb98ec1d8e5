using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>Judges the driver's membership changes and its answers to <c>can-stop</c> by what the workers really hold and which of them really run.</summary>
internal sealed partial record SafetyRules
{
    /// <summary>The first rule that the driver broke; null for none.</summary>
    public ViolationKind? Violation { get; private set; }

    /// <summary>Whether a complete copy was removed, and its replacement has not received the shard's data yet.</summary>
    public bool AwaitsReplacement { get; private set; }

    /// <summary>The driver's answer to whether a worker may stop; null if these answers are not checked.</summary>
    internal Func<PlacementSnapshot, ulong, bool>? CanStop { get; set; }

    /// <summary>Whether the rules about scrubs and routes are checked. They are for written shards without full snapshots.</summary>
    public bool ChecksScrubs { get; set; }

    /// <summary>Whether a scrub of all copies has begun since the last change of the factor and the last restart.</summary>
    public bool HasFreshScrub { get; set; }

    /// <summary>Whether the last scrub missed a loss, or a member has lost vectors unseen since.</summary>
    public bool HasUnseenLoss { get; set; }

    /// <summary>Whether the driver has restored a backup, and so may have forgotten former members.</summary>
    public bool WasRestored { get; set; }

    /// <summary>The differences that scrubs have found. They never end, because nothing refills a copy.</summary>
    public ImmutableArray<CopyDifference> Findings { get; set; } = [];

    /// <summary>
    /// Checks that the route has each initial member that takes part, unless there is evidence against it or a scrub
    /// found that it lacks something. A copy in doubt may be left out too, while most replicas are beyond doubt.
    /// </summary>
    public void CheckRoute(World world)
    {
        if (!ChecksScrubs || world.Shard is not { Move: null } shard)
        {
            return;
        }

        var routedIds = ShardRouter.GetRoute(world.State, shard).Targets.Select(worker => worker.Id);
        var leftOutIds = shard.Replicas.Intersect(shard.BootstrapMembers).Where(TakesPart)
            .Except(Findings.Select(finding => finding.WorkerId))
            .Except(routedIds);
        var doDoubtsCount = world.State.FeatureLevel >= Level12.CutOffFollowers
            && 2 * shard.Replicas.Count(id => GetReason(id) == CopyReason.None) > shard.Replicas.Length;
        if (leftOutIds.Any(id => !doDoubtsCount || GetReason(id) != CopyReason.Doubt))
        {
            Violation ??= ViolationKind.LeftOutOfRoute;
        }

        bool TakesPart(ulong id) => world.Group.Find(id) is { NamedLeader: true, HasEvidence: false } worker
            && worker.HeardUnixMs == world.UnixMs;

        CopyReason GetReason(ulong id) => world.State.GetReplica(shard, world.State.Workers[id]).Reason;
    }

    /// <summary>Checks that no route has a copy that ignored a snapshot, while a complete one could serve.</summary>
    public void CheckGaps(World world)
    {
        var group = world.Group;
        if (!group.ForgetsIndex || !group.Workers.Any(worker => worker.HasGap))
        {
            return;
        }

        var route = ShardRouter.GetRoute(world.State, world.Shard).Targets.Select(worker => worker.Id).ToArray();
        var hasKnownGap = route.Any(id => group.Find(id) is { HasGap: true, IsGapHidden: false });

        // If there is evidence against every copy that can serve, the driver has none to prefer.
        var isLastResort = route.All(id => world.State.GetReplica(world.Shard, id).HasEvidence);
        if (hasKnownGap && route.Any(group.HoldsAllVectors) && !isLastResort)
        {
            Violation ??= ViolationKind.IncompleteCopyRouted;
        }
    }

    /// <summary>Checks a decision that followed a heartbeat in which the leader showed index 0.</summary>
    public void CheckChangeUnderLeaderWithoutIndex(Shard before, Shard after, ModelGroup group)
    {
        if (group.Writes.IsEmpty || group.Find(group.LeaderId) is not { LedWithoutIndex: true })
        {
            return;
        }

        // A stopped worker may come back with its copy, but never into a group that it was removed from.
        var addsMember = after.Replicas.Except(before.Replicas).Any();
        var removesCopyFirst = after.Move is { RemovesFirst: true }
            && before.Replicas.Except(after.Replicas).Any(group.HoldsAllVectors);
        if (addsMember || removesCopyFirst)
        {
            Violation ??= ViolationKind.MovedUnderLeaderWithoutIndex;
        }
    }

    /// <summary>Checks an order to erase a copy and to start a replica under a new node id.</summary>
    public void CheckErase(ModelWorker worker, ulong nodeId, ModelGroup group)
    {
        var holdsLastCopy = group.HoldsVectors(worker.Id) && !group.Members.Any(group.IsComplete);
        if (holdsLastCopy || group.Members.Contains(worker.Id) || nodeId < worker.OwnNodeId)
        {
            Violation ??= ViolationKind.NeededCopyErased;
        }
    }

    /// <summary>Checks that the driver takes no replica for another one on the same worker.</summary>
    public void CheckNodes(World world)
    {
        if (world.State.Freeze is not null)
        {
            return;
        }

        var (shard, group) = (world.Shard, world.Group);
        foreach (var id in shard.Replicas.Where(id => group.Find(id) is not null))
        {
            var nodeId = shard.GetNodeId(id);
            var mayBeForgotten = WasRestored && nodeId == id;
            if (nodeId != group.GetNodeId(id) || (group.RemovedNodeIds.Contains(nodeId) && !mayBeForgotten))
            {
                Violation ??= ViolationKind.WrongNodeId;
            }

            var isEmpty = nodeId != id && !group.Writes.IsEmpty && !group.HoldsVectors(id);
            if (isEmpty && world.State.GetReplica(shard, id).IsProven)
            {
                Violation ??= ViolationKind.EmptyCopyProven;
            }
        }
    }

    /// <summary>Asks for each member whether it may stop now.</summary>
    public void CheckStops(World world)
    {
        if (CanStop is null)
        {
            return;
        }

        ImmutableArray<ulong> members = [.. world.Group.Members];
        bool IsReported(ulong id) => world.Group.Find(id) is { NamedLeader: true } && world.State.Workers[id].Healthy;
        if (HasMajority(members, IsReported)
            && members.Any(id => CanStop(world.State, id) && !HasMajority(members, other => other != id && IsReported(other))))
        {
            Violation ??= ViolationKind.UnsafeStopApproved;
        }
    }

    /// <summary>Checks a decision of the driver, before the group carries it out.</summary>
    public void CheckChange(Shard before, Shard after, ModelGroup group)
    {
        if (before.Replicas == after.Replicas)
        {
            return;
        }

        // The driver cannot know that a worker died after its latest report. But it can wait for a report that is newer
        // than the move, so only such a report excuses it. A member's report must name a leader; a target's cannot.
        bool CanVote(ulong id) => group.Find(id) is { IsUp: true, IsOpening: false, IsCutOff: false };
        bool WasHeard(ulong id) => group.Find(id) is { } worker && worker.HeardUnixMs > before.Move!.StartedUnixMs && (worker.NamedLeader || !before.Replicas.Contains(id));
        if (HasMajority(before.Replicas, CanVote) && !HasMajority(after.Replicas, id => CanVote(id) || WasHeard(id)))
        {
            Violation ??= ViolationKind.MajorityLost;
        }

        if (ChecksScrubs && after.Move is { TargetId: 0, IsRollBack: false } move && group.Find(move.SourceId) is not null)
        {
            var sufficientCount = after.Replicas.Count(id => !Findings.Contains(new CopyDifference(id, move.SourceId)));
            Violation ??= !HasFreshScrub ? ViolationKind.RemovedWithoutScrub : sufficientCount < after.ReplicationFactor ? ViolationKind.RemovedAgainstFinding : null;
            if (HasUnseenLoss)
            {
                return;
            }
        }

        // Without full snapshots, the driver cannot tell a complete newcomer from an empty one until an operator confirms
        // it. So it may remove a newcomer that was never proven, as long as a complete copy remains.
        bool IsExcused(ulong id) => !group.HasFullSnapshots && before.Newcomers?.Contains(id) == true && after.Replicas.Any(group.IsComplete);
        if (before.Replicas.Except(after.Replicas).Any(id => group.IsComplete(id) && group.HoldsVectors(id) && !IsExcused(id))
            && after.Replicas.Count(group.IsComplete) < after.ReplicationFactor)
        {
            CheckRemovalOfNeededCopy(after, group);
        }
    }

    /// <summary>Checks the copy that replaces a removed complete one, once it has received the shard's data.</summary>
    public void CheckReplacement(Shard shard, ModelGroup group)
    {
        if (AwaitsReplacement && shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp } move && group.Find(move.TargetId) is { LogIndex: > 0 } target)
        {
            AwaitsReplacement = false;
            Violation ??= target.HasGap ? ViolationKind.CompleteCopyRemoved : null;
        }
    }

    // A move with a target gives the copy up for that target. Any other move gives it up for the remaining members. A
    // member whose disk is lost does not count, because it is about to be replaced.
    private void CheckRemovalOfNeededCopy(Shard after, ModelGroup group)
    {
        var targetId = after.Move!.TargetId;
        var replacingIds = after.Replicas.Where(id => targetId == 0 || id == targetId);

        // The driver cannot foresee that a leader will forget its index before it has filled the target.
        AwaitsReplacement |= !after.Replicas.Contains(targetId) && !group.ForgetsIndex;
        if (replacingIds.Any(id => group.Find(id) is { IsGapHidden: false } && !group.IsComplete(id)))
        {
            Violation ??= ViolationKind.CompleteCopyRemoved;
        }
    }

    private static bool HasMajority(ImmutableArray<ulong> members, Func<ulong, bool> isAlive) => members.Count(isAlive) > members.Length / 2;
}
