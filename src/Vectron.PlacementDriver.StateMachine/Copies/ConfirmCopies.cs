using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Records an operator's confirmation that the current copies on one worker are complete, after a scrub found nothing
/// missing. This clears every reason to distrust these copies (<see cref="CopyReason"/>). Copies that the worker gets
/// later are not covered. A shard that the scrub found empty is confirmed as empty (<see cref="Emptiness"/>). Returns
/// the number of confirmed copies.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker. Rejected with
/// <see cref="RejectionReason.Outdated"/> if the scrub is out of date: the worker restarted or went silent, its shards
/// changed, or the members of one of its shards changed. Rejected with <see cref="RejectionReason.FailedPrecondition"/>
/// while one of its replicas has a poor index.
/// </remarks>
/// <param name="WorkerId">The worker; may be search-only.</param>
/// <param name="Revision">The revision at which the scrub began.</param>
/// <param name="Shards">The shards that the scrub checked. They must include every shard that the worker holds.</param>
public sealed record ConfirmCopies(ulong WorkerId, long Revision, ImmutableArray<CheckedShard> Shards) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Shards.IsDefault)
        {
            return "the list of shards is missing";
        }

        return Revision < 1 ? "revision is required" : null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level3.MarkedCopies;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        // Each shard is two 64-bit numbers plus their JSON property names.
        const int BytesPerShard = 64;
        return base.EstimateBytes() + (BytesPerShard * Shards.Length);
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is not { } worker)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        ImmutableArray<Shard> heldShards = [.. WorkerCopies.GetShards(draft, worker)];
        var obstacle = FindWorkerObstacle(draft, worker, heldShards) ?? FindShardObstacle(draft, worker, heldShards);
        if (obstacle is not null)
        {
            return CommandOutcome.Rejected(RejectionReason.Outdated, obstacle);
        }

        var poorShard = heldShards.FirstOrDefault(shard => draft.GetReplica(shard, worker).HasPoorIndex);
        if (poorShard is not null)
        {
            var message = MessageCode.ConfirmedIndexPoor.With(WorkerId, poorShard.Id);
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, message);
        }

        var confirmsEmptiness = heldShards.Any(AwaitsConfirmationAsEmpty);
        var skipsRepeat = draft.FeatureLevel >= Level12.QuietRepeats && !confirmsEmptiness;
        if (skipsRepeat && IsRepeat(draft, worker, heldShards))
        {
            return CommandOutcome.Accepted((ulong)heldShards.Length);
        }

        foreach (var shard in heldShards)
        {
            var updated = NeedsConfirmation(draft, shard, worker) ? WithConfirmedCopy(draft, shard, worker) : shard;
            updated = AwaitsConfirmationAsEmpty(updated) ? WithConfirmedEmptiness(updated) : updated;
            if (!ReferenceEquals(updated, shard))
            {
                draft.Put(updated);
            }
        }

        // Record the worker as caught up with the logs of its shards, so that a later outage shows what it has missed.
        long? confirmedRevision = draft.FeatureLevel >= Level13.DecidingFields ? draft.NextRevision : null;
        draft.Put(ReplicaIndexes.RaiseAllToHighest(draft, worker) with { ConfirmedRevision = confirmedRevision });
        var confirmation = MessageCode.CopiesConfirmed.With(WorkerId, heldShards.Length);
        draft.AddHistoryEntry(HistorySubject.Worker, confirmation, WorkerId);
        return CommandOutcome.Accepted((ulong)heldShards.Length);
    }

    private CodedMessage? FindWorkerObstacle(PlacementDraft draft, Worker worker, ImmutableArray<Shard> heldShards)
    {
        if (!worker.IsServing)
        {
            return MessageCode.ConfirmedWorkerNotServing.With(WorkerId);
        }

        SortedSet<ulong> workerIds = draft.CopyRules.DependsOnReplicas(worker)
            ? [WorkerId, .. heldShards.SelectMany(shard => shard.Replicas)]
            : [WorkerId];
        if (draft.FeatureLevel < Level13.DecidingFields)
        {
            return Level12Readers.FindEventSince(draft.History, WorkerId, workerIds, Revision);
        }

        var changedId = workerIds.FirstOrDefault(id => draft.FindWorker(id)?.EventRevision > Revision);
        return changedId == 0 ? null : MessageCode.ConfirmedAfterEvent.With(WorkerId, changedId);
    }

    private CodedMessage? FindShardObstacle(PlacementDraft draft, Worker worker, ImmutableArray<Shard> heldShards)
    {
        var checkedEpochs = new SortedDictionary<ulong, ulong>();
        foreach (var (id, epoch) in Shards)
        {
            checkedEpochs[id] = epoch;
        }

        foreach (var shard in heldShards)
        {
            if (!checkedEpochs.TryGetValue(shard.Id, out var checkedEpoch))
            {
                return MessageCode.ConfirmedShardUnchecked.With(WorkerId, shard.Id);
            }

            var areMembersChanging =
                shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp or MovePhase.Removing };
            if (checkedEpoch != shard.Epoch || areMembersChanging)
            {
                return MessageCode.ConfirmedShardChanged.With(WorkerId, shard.Id);
            }

            var copy = draft.GetReplica(shard, worker);
            if (copy.IsStopped || copy.IsHung)
            {
                return MessageCode.ConfirmedShardStopped.With(WorkerId, shard.Id);
            }

            // A scrub cannot clear a reason that arose after the scrub began.
            var scrubStartRevision = Revision;
            if (shard.FindReasonRecord(WorkerId) is { } reasonRecord && reasonRecord.Revision > scrubStartRevision)
            {
                return MessageCode.ConfirmedCopyOutdated.With(WorkerId, shard.Id);
            }
        }

        return null;
    }

    // A first confirmation counts even if no copy needs it, because it outdates the readings of running scrubs.
    private static bool IsRepeat(PlacementDraft draft, Worker worker, ImmutableArray<Shard> heldShards) =>
        WorkerEvents.EndWithConfirmation(draft, worker)
        && !heldShards.Any(shard => NeedsConfirmation(draft, shard, worker));

    private static bool NeedsConfirmation(PlacementDraft draft, Shard shard, Worker worker)
    {
        var copy = draft.GetReplica(shard, worker);
        if (copy.IsMarked)
        {
            return true;
        }

        // A search-only worker is no member of the group, so SearchCopies tracks its copy instead of copy.Reason.
        if (worker.IsSearchOnly)
        {
            var mayHaveMissedWrites = !draft.CopyRules.CanSearchCopyBeComplete(draft, shard, worker);
            return mayHaveMissedWrites;
        }

        return copy.Reason != CopyReason.None;
    }

    // The caller's own scrub has left the shard on record as empty, so the caller has accepted that.
    private bool AwaitsConfirmationAsEmpty(Shard shard) =>
        shard.Scrub is { Emptiness.IsConfirmed: false } scrub && scrub.VisitRevision >= Revision;

    private static Shard WithConfirmedEmptiness(Shard shard) =>
        shard with { Scrub = shard.Scrub! with { Emptiness = shard.Scrub.Emptiness! with { IsConfirmed = true } } };

    private static Shard WithConfirmedCopy(PlacementDraft draft, Shard shard, Worker worker)
    {
        var unmarked = shard.WithoutReason(worker.Id);
        return worker.IsSearchOnly
            ? SearchCopies.WithCopyCountedComplete(draft, unmarked, worker)
            : unmarked.WithProof(draft, worker.Id);
    }
}
