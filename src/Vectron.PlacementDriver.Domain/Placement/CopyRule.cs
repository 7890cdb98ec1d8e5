using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Decides which replicas are proven to hold all vectors of their shard, and which may be removed. A group that has
/// compacted its log sends a snapshot to a new member, and the snapshots of many workers carry no vectors. Such a
/// replica is empty, but reports the right index and may become leader.
/// </summary>
/// <remarks>
/// The first members of a shard are complete, unless they start only after the shard has begun to serve
/// (<see cref="CopyEvidence"/>). Any other member is complete once it holds as many vectors as they do, or received the
/// whole log, or received a snapshot between workers that announce <see cref="WorkerCapability.FullSnapshots"/>, or when
/// an operator confirms it or vouches for all replicas. Below <see cref="FeatureLevels.CompleteCopies"/>, all replicas count as
/// complete. A replica that a scrub has marked never does (<see cref="CopyMarks"/>).
/// </remarks>
public static class CopyRule
{
    /// <summary>The log index from which workers compact a group's log. Below it, a new member receives the whole log.</summary>
    public const ulong CompactedFrom = 100;

    // Lower than the limit above: a silent worker's replica is removed before the new one is added, and the log grows in between.
    private const ulong ReplacedBelow = 50;

    /// <summary>How many entries a member may have missed and still get from the log.</summary>
    internal const ulong MaxMissed = 50;

    /// <summary>Whether a replica counts as holding all vectors.</summary>
    public static bool IsComplete(IPlacementState state, Shard shard, ulong workerId) => !shard.IsMarkedOn(workerId)
        && (!IsAsked(state) || (shard.IsCompleteOn(workerId) && state.FindWorker(workerId) is { IsRetired: false, EarlierIndexes: null }));

    /// <summary>Whether the disk of a replica may hold all vectors, even if its worker is silent or has just restarted.</summary>
    internal static bool MayBeComplete(IPlacementState state, Shard shard, ulong workerId) =>
        shard.IsCompleteOn(workerId) && state.FindWorker(workerId) is { IsRetired: false };

    /// <summary>Whether nothing suggests that a replica lacks vectors, even if its worker is silent or has just restarted.</summary>
    internal static bool IsPossiblyComplete(IPlacementState state, Shard shard, ulong workerId) =>
        !shard.IsMarkedOn(workerId) && (IsAsked(state) ? MayBeComplete(state, shard, workerId) : state.FindWorker(workerId) is { IsRetired: false });

    /// <summary>
    /// Whether a replica should lead. A leader sends what it has to members that missed much, so one that may be empty should not, unless
    /// all may be.
    /// </summary>
    internal static bool MayLead(IPlacementState state, Shard shard, ulong workerId) =>
        IsPossiblyComplete(state, shard, workerId) || !shard.Replicas.Any(id => IsPossiblyComplete(state, shard, id));

    /// <summary>
    /// The replica that search-only workers copy: the leader, unless only others were proven to hold all vectors. Depends on nothing but the
    /// shard and the feature level, because workers keep their lists.
    /// </summary>
    internal static ulong FindCopied(IPlacementState state, Shard shard)
    {
        if (shard.LeaderId == 0 || state.FeatureLevel < FeatureLevels.CompleteCopies || IsSource(shard.LeaderId))
        {
            return shard.LeaderId;
        }

        foreach (var id in shard.Replicas)
        {
            if (IsSource(id))
            {
                return id;
            }
        }

        return shard.LeaderId;

        bool IsSource(ulong id) => shard.IsCompleteOn(id) && !shard.IsMarkedOn(id);
    }

    /// <summary>Whether a new replica might not count as complete.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="target">The worker that gets the replica; null for a worker like the others.</param>
    internal static bool IsDoubtful(IPlacementState state, Shard shard, Worker? target = null) =>
        IsUnsure(state, shard, target, CompactedFrom) && !(shard.CopyFailedUnixMs is null && CountsVectors(state, shard));

    // Whether nothing known in advance makes a new replica complete. Its vectors can be counted only once it exists.
    private static bool IsUnsure(IPlacementState state, Shard shard, Worker? target, ulong compactedFrom) =>
        IsAsked(state)
        && !(HighestIndex(state, shard) is var highest && highest > 0 && highest < compactedFrom)
        && !IsUnwritten(state, shard)
        && !(SendsVectors(state, shard, shard.LeaderId) && target?.HasFullSnapshots != false);

    /// <summary>Whether a replica may be replaced by one on another worker.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="kind">The reason for the move.</param>
    /// <param name="sourceId">The worker that would lose its replica.</param>
    /// <param name="target">The worker that would get a replica; null for none.</param>
    internal static bool MayReplace(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target) =>
        sourceId == 0 || (CopyMarks.MayLeave(state, shard, sourceId) && IsReplaceable(state, shard, kind, sourceId, target));

    /// <summary>Explains why <see cref="MayReplace"/> keeps a replica.</summary>
    internal static CodedMessage ExplainKeeping(IPlacementState state, Shard shard, ulong workerId) =>
        CopyMarks.FindObstacleToLeaving(state, shard, workerId) ?? MessageCode.CopyUnproven.With(shard.Id);

    /// <summary>Whether a replica would stay if its worker fell silent, because a new one might be empty.</summary>
    internal static bool IsKeptInSilence(IPlacementState state, Shard shard, ulong workerId) =>
        !CopyMarks.MayLeave(state, shard, workerId) || (!IsExpendable(state, shard, workerId) && IsUnsure(state, shard, target: null, ReplacedBelow));

    /// <summary>Finds the reason why the source of a move must not leave its group yet; null when it may.</summary>
    internal static CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!move.IsRollBack && CopyMarks.FindObstacleToLeaving(state, shard, move.SourceId) is { } marked)
        {
            return marked;
        }

        if (IsLast(state, shard, move.SourceId))
        {
            return move.TargetId != 0 ? MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id) : MessageCode.CopyUnproven.With(shard.Id);
        }

        if (!IsAsked(state) || move.IsRollBack || IsExpendable(state, shard, move.SourceId)
            || (shard.Replicas.Contains(move.TargetId) && IsComplete(state, shard, move.TargetId)))
        {
            return null;
        }

        return ReplicaHealth.IsLive(state, shard.Id, move.SourceId) && move.TargetId != 0
            ? MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id)
            : IsUnsure(state, shard, state.FindWorker(move.TargetId), ReplacedBelow) ? MessageCode.CopyUnproven.With(shard.Id) : null;
    }

    /// <summary>Returns the shard, with a replica that has caught up marked as complete if that is proven.</summary>
    internal static Shard Judge(IPlacementState state, Shard shard, ulong workerId) =>
        IsAsked(state) && !shard.IsCompleteOn(workerId) && IsProven(state, shard, workerId)
            ? shard.WithCopy(workerId, isComplete: true) with { CopyFailedUnixMs = null }
            : shard;

    /// <summary>Whether the new replica of a move that is rolled back had caught up without being proven complete.</summary>
    internal static bool HasFailed(IPlacementState state, Shard shard, ShardMove move) =>
        IsAsked(state) && move.Phase == MovePhase.RemovalDue && !shard.IsCompleteOn(move.TargetId);

    /// <summary>Whether the leader of a group sends all vectors to new members.</summary>
    internal static bool SendsVectors(IPlacementState state, Shard shard, ulong leaderId) =>
        state.FindWorker(leaderId) is { HasFullSnapshots: true } && MayBeComplete(state, shard, leaderId) && !shard.IsMarkedOn(leaderId);

    /// <summary>The highest index that a replica of a shard has reported; 0 when none has.</summary>
    internal static ulong HighestIndex(IPlacementState state, Shard shard, ulong exceptId = 0)
    {
        ulong highest = 0;
        foreach (var id in shard.Replicas)
        {
            if (id != exceptId && state.FindWorker(id) is { } worker)
            {
                highest = Math.Max(highest, Math.Max(
                    ReplicaIndexes.Find(worker.Indexes, shard.Id), ReplicaIndexes.Find(worker.EarlierIndexes, shard.Id)));
            }
        }

        return highest;
    }

    /// <summary>Whether a replica that has applied this much may get a snapshot for what it misses, because the log was compacted.</summary>
    internal static bool MissesTooMuch(IPlacementState state, Shard shard, ulong workerId, ulong applied) =>
        HighestIndex(state, shard, exceptId: workerId) is >= CompactedFrom and var highest && highest > applied + MaxMissed;

    /// <summary>Whether replicas have to be proven complete at all.</summary>
    internal static bool IsAsked(IPlacementState state) =>
        state.FeatureLevel >= FeatureLevels.CompleteCopies && !state.Settings.TrustsReplicas;

    private static bool IsReplaceable(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target) =>
        (kind is MoveKind.Repair or MoveKind.Trim && IsExpendable(state, shard, sourceId))
        || (!(kind == MoveKind.Trim && IsLast(state, shard, sourceId))
            && !(ReplicaHealth.IsLive(state, shard.Id, sourceId) ? IsDoubtful(state, shard, target) : IsUnsure(state, shard, target, ReplacedBelow)));

    // Whether a replica can go: its disk is lost, or it is not complete and others are, or there are enough complete replicas
    // without it. A first member that is away is kept all the same: if it started late, it may still have received the whole log.
    private static bool IsExpendable(IPlacementState state, Shard shard, ulong workerId)
    {
        var others = 0;
        foreach (var id in shard.Replicas)
        {
            others += id != workerId && IsComplete(state, shard, id) ? 1 : 0;
        }

        return state.FindWorker(workerId) is not { IsRetired: false }
            || (others > 0 && !MayBeComplete(state, shard, workerId) && !IsFirstMemberAway(state, shard, workerId))
            || others >= shard.ReplicationFactor;
    }

    // Whether a replica is the only one that may hold all vectors. It never leaves, not even where new replicas would be complete: they get
    // everything from this one.
    private static bool IsLast(IPlacementState state, Shard shard, ulong workerId) => IsAsked(state)
        && MayBeComplete(state, shard, workerId)
        && !shard.Replicas.Any(id => id != workerId && MayBeComplete(state, shard, id))
        && !(HighestIndex(state, shard) is > 0 and < CompactedFrom)
        && !IsUnwritten(state, shard);

    private static bool IsFirstMemberAway(IPlacementState state, Shard shard, ulong workerId) =>
        shard.BootstrapMembers.Contains(workerId) && !ReplicaHealth.IsLive(state, shard.Id, workerId);

    private static bool IsProven(IPlacementState state, Shard shard, ulong workerId)
    {
        if (state.FindWorker(workerId) is not { } worker)
        {
            return false;
        }

        var applied = ReplicaIndexes.Find(worker.Indexes, shard.Id);
        return IsUnwritten(state, shard)
            || (worker.HasFullSnapshots && shard.Move is { SentVectors: true, TargetId: var target } && target == workerId)
            || ((applied == 0 || !MissesTooMuch(state, shard, workerId, applied))
                && (applied is > 0 and < CompactedFrom || HoldsAsManyAsOthers(state, shard, worker)));
    }

    // A worker process reports progress from its first write on. So a shard was never written to if no replica reports
    // any, and one of its first members has been running since before the shard existed. Raised epochs mean that the
    // state came from elsewhere, so nothing is known. Basic workers never report progress, so they prove nothing.
    private static bool IsUnwritten(IPlacementState state, Shard shard)
    {
        if (shard.Epoch >= RaisedState.Step
            || HighestIndex(state, shard) != 0
            || state.FindCollection(shard.Collection) is not { } collection)
        {
            return false;
        }

        foreach (var id in shard.Replicas)
        {
            if (shard.BootstrapMembers.Contains(id)
                && ReplicaHealth.IsLive(state, shard.Id, id)
                && state.FindWorker(id) is { Indexes: not null } worker
                && (worker.Protocol == WorkerProtocol.Extended || BasicWorkers.FindHost(state, shard) == 0)
                && worker.RegisteredUnixMs <= collection.CreatedUnixMs)
            {
                return true;
            }
        }

        return false;
    }

    private static bool CountsVectors(IPlacementState state, Shard shard)
    {
        foreach (var id in shard.Replicas)
        {
            if (IsComplete(state, shard, id) && state.FindWorker(id)!.CountVectors(shard.Id) is not null)
            {
                return true;
            }
        }

        return false;
    }

    // Whether the number of vectors that a replica last reported is still right. Meanwhile, others may have got as many new vectors without
    // having the old ones.
    private static bool IsFollowing(IPlacementState state, Shard shard, ulong workerId) =>
        ReplicaHealth.IsLive(state, shard.Id, workerId) && !state.FindWorker(workerId)!.HangsOn(shard.Id);

    // Compares with the complete replicas that report a number. If no replica is complete, all must report one, and the highest wins.
    private static bool HoldsAsManyAsOthers(IPlacementState state, Shard shard, Worker worker)
    {
        if (worker.CountVectors(shard.Id) is not { } held)
        {
            return false;
        }

        var isNoneComplete = !shard.Replicas.Any(shard.IsCompleteOn);
        var (others, counted) = (0, 0);
        foreach (var id in shard.Replicas)
        {
            if (id != worker.Id && (isNoneComplete || IsComplete(state, shard, id)))
            {
                var count = state.FindWorker(id)?.CountVectors(shard.Id);
                if (count > held)
                {
                    return false;
                }

                others++;
                counted += count is not null && IsFollowing(state, shard, id) ? 1 : 0;
            }
        }

        return counted > 0 && (counted == others || !isNoneComplete);
    }
}
