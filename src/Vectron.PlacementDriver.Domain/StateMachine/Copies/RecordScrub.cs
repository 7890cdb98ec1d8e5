using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Records which copies a scrub has checked, and what it found. If a checked replica is not listed as having a poor
/// search index, its index counts as good again. Skips shards and workers that no longer exist. The history gets
/// entries only for newly marked copies, and for search indexes that became poor or good.
/// </summary>
/// <param name="Shards">The shards.</param>
public sealed record RecordScrub(ImmutableArray<ScrubbedShard> Shards) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Shards.IsDefaultOrEmpty)
        {
            return "shards is required";
        }

        return Shards
            .Select(shard => shard is null ? "a list of workers is missing" : shard.Validate())
            .FirstOrDefault(error => error is not null);
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel()
    {
        if (Shards.IsDefault || Shards.All(shard => shard?.Result is null))
        {
            return FeatureLevels.ScrubRecords;
        }

        var reportsEmptiness = Shards.Any(shard => shard?.Result?.IsEmpty is not null);
        return reportsEmptiness ? FeatureLevels.EmptiedShards : FeatureLevels.ContinuousScrubs;
    }

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        const int BytesPerShard = 128, BytesPerWorkerId = 21;
        return base.EstimateBytes() + Shards.Sum(shard =>
            BytesPerShard + (BytesPerWorkerId * (shard.CheckedWorkerIds.Length + shard.PoorIndexWorkerIds.Length)) + (shard.Result?.EstimateBytes() ?? 0));
    }

    /// <summary>
    /// Drops what the scrub read from a worker if an operator confirmed that worker's copies after the scrub began. The
    /// confirmation is the newer information.
    /// </summary>
    public RecordScrub WithoutOutdatedReadings(HistoryLedger history)
    {
        var confirmations = history.Entries.Where(entry => entry.Text.Code == MessageCode.CopiesConfirmed).ToArray();
        var shards = Shards.Select(shard => confirmations
            .Where(entry => entry.Revision > shard.Result?.Revision)
            .Aggregate(shard, (rest, entry) => rest.Without(entry.WorkerId)));
        return new RecordScrub([.. shards]);
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var events = new List<CopyEvent>();
        var current = draft.FeatureLevel < FeatureLevels.OutdatedScrubs ? this : WithoutOutdatedReadings(draft.History);
        foreach (var scrubbed in current.Shards)
        {
            if (draft.FindShard(scrubbed.ShardId) is not { Retiring: false } shard)
            {
                continue;
            }

            // A scrub is a comparison if it read every replica that has its disk, and the members have not changed.
            var isComparison = scrubbed.Epoch == shard.Epoch
                && shard.Replicas.All(id => scrubbed.CheckedWorkerIds.Contains(id) || draft.GetReplica(shard, id).IsDiskLost);

            // After a restore, an import or a freeze, a shard needs one comparison. ScrubbedEpoch records it.
            var updated = isComparison && shard.NeedsScrub ? shard with { ScrubbedEpoch = shard.Epoch } : shard;
            updated = UpdatePoorIndexes(draft, updated, scrubbed, events);

            // Ignore a result with a revision that this cluster has not reached: it comes from another cluster.
            if (scrubbed.Result is { } result && result.Revision <= draft.CurrentRevision)
            {
                updated = ApplyFindings(draft, updated, result, events);
                updated = RecordVisit(draft, updated, scrubbed, result, isComparison);
            }

            if (!ReferenceEquals(updated, shard))
            {
                draft.Put(updated);
            }

            foreach (var id in scrubbed.CheckedWorkerIds)
            {
                if (draft.FindWorker(id) is { IsSearchOnly: true, WasScrubbed: null } worker)
                {
                    draft.Put(worker with { WasScrubbed = true });
                }
            }
        }

        var groups = events
            .GroupBy(each => (each.WorkerId, each.Code), each => each.ShardId)
            .OrderBy(group => group.Key.WorkerId)
            .ThenByDescending(group => group.Key.Code);
        foreach (var group in groups)
        {
            var (workerId, code) = group.Key;
            draft.AddHistoryEntry(HistorySubject.Worker, code.With(workerId, group.Count(), group.First()), workerId);
        }

        return CommandOutcome.Accepted();
    }

    private static Shard UpdatePoorIndexes(
        PlacementDraft draft, Shard shard, ScrubbedShard scrubbed, List<CopyEvent> events)
    {
        foreach (var id in shard.Replicas.Where(scrubbed.CheckedWorkerIds.Contains))
        {
            var isPoor = scrubbed.PoorIndexWorkerIds.Contains(id);
            if (isPoor != draft.GetReplica(shard, id).HasPoorIndex)
            {
                shard = shard.WithPoorIndex(id, isPoor);
                events.Add(new CopyEvent(id, isPoor ? MessageCode.PoorIndexFound : MessageCode.IndexGoodAgain, shard.Id));
            }
        }

        return shard;
    }

    private static Shard ApplyFindings(PlacementDraft draft, Shard shard, ScrubResult result, List<CopyEvent> events)
    {
        foreach (var finding in result.Findings.Where(finding => shard.Replicas.Contains(finding.WorkerId) || draft.SearchOnlyWorkerIds.Contains(finding.WorkerId)))
        {
            if (finding.Verdict != CopyVerdict.None && !draft.GetReplica(shard, finding.WorkerId).IsMarked)
            {
                var code = finding.Verdict == CopyVerdict.Stale ? MessageCode.CopiesStale : MessageCode.CopiesMarked;
                events.Add(new CopyEvent(finding.WorkerId, code, shard.Id));
            }

            shard = shard.WithFinding(draft, finding);
        }

        return shard;
    }

    private static Shard RecordVisit(
        PlacementDraft draft, Shard shard, ScrubbedShard scrubbed, ScrubResult result, bool isComparison)
    {
        var record = shard.Scrub ?? new ScrubRecord { ComparedIds = [] };
        record = WithDifferences(draft, record, shard, scrubbed, result) with
        {
            VisitRevision = Math.Max(record.VisitRevision, result.Revision),
            VisitUnixMs = draft.ClockUnixMs,
            WasEmpty = null,
        };
        if (result.IsEmpty == true && scrubbed.Epoch == shard.Epoch && result.Revision >= record.ComparedRevision)
        {
            // An empty result lists no checked workers, but it means that every replica answered. So update the
            // differences again, this time with every replica counted as checked.
            record = WithDifferences(draft, record, shard, scrubbed with { CheckedWorkerIds = shard.Replicas }, result);
            return ApplyEmptyResult(draft, shard, record, result);
        }

        // Keep the comparison that began last. Two scrubbers may finish in a different order than they began.
        if (isComparison && result.Revision >= record.ComparedRevision)
        {
            var comparedIds = shard.Replicas.RemoveAll(id => !scrubbed.CheckedWorkerIds.Contains(id));
            record = record with { ComparedRevision = result.Revision, ComparedIds = comparedIds, AppliedIndex = result.AppliedIndex, ComparedUnixMs = draft.ClockUnixMs };
        }

        var isClean = isComparison && record.Differences is null
            && !result.Findings.Any(finding => finding.Verdict != CopyVerdict.None && shard.Replicas.Contains(finding.WorkerId));
        shard = shard with { Scrub = isClean ? record with { CleanUnixMs = draft.ClockUnixMs } : record };
        return isComparison ? CopyProof.ApplyScrub(draft, shard, result.Revision) : shard;
    }

    // Records that no replica returned a vector. The shard counts as scrubbed, but no copy is proven and no comparison
    // is recorded, because replicas that have lost their search indexes also return nothing.
    private static Shard ApplyEmptyResult(PlacementDraft draft, Shard shard, ScrubRecord record, ScrubResult result)
    {
        var isClean = record.Differences is null
            && !draft.GetReplicas(shard).Any(replica => replica.HasEvidence || replica.HasPoorIndex);
        return shard with
        {
            ScrubbedEpoch = shard.NeedsScrub ? shard.Epoch : shard.ScrubbedEpoch,
            Scrub = record with
            {
                WasEmpty = true,
                ComparedRevision = 0, // No comparison. The next two values are needed to schedule the next scrub.
                ComparedIds = shard.Replicas,
                AppliedIndex = result.AppliedIndex,
                CleanUnixMs = isClean ? draft.ClockUnixMs : record.CleanUnixMs,
            },
        };
    }

    // Adds the scrub's differences to the stored ones. A stored difference is dropped only by a scrub that began after
    // it was recorded, and read both replicas. Such a scrub reads the vector in question again, whereas a random sample
    // could miss it.
    private static ScrubRecord WithDifferences(PlacementDraft draft, ScrubRecord record, Shard shard, ScrubbedShard scrubbed, ScrubResult result)
    {
        var beganAfterStoredDifferences = result.Revision >= record.DifferencesRevision;
        var kept = (record.Differences ?? []).Where(old => !WasReadAgain(old));
        ImmutableArray<CopyDifference> differences =
        [
            .. result.Differences.Concat(kept)
                .Where(difference => HasDisk(difference.WorkerId) && HasDisk(difference.HolderId))
                .DistinctBy(difference => (difference.WorkerId, difference.HolderId)),
        ];
        if (differences.IsEmpty)
        {
            return record with { Differences = null, DifferencesRevision = null };
        }

        return record with
        {
            Differences = differences,
            // A new difference gets the next revision, so that no scrub that has already begun can drop it.
            DifferencesRevision = result.Differences.IsEmpty ? record.DifferencesRevision : draft.CurrentRevision + 1,
        };

        bool WasReadAgain(CopyDifference old) => beganAfterStoredDifferences
            && scrubbed.CheckedWorkerIds.Contains(old.WorkerId)
            && scrubbed.CheckedWorkerIds.Contains(old.HolderId);

        bool HasDisk(ulong id) => shard.Replicas.Contains(id) && !draft.GetReplica(shard, id).IsDiskLost;
    }

    private readonly record struct CopyEvent(ulong WorkerId, MessageCode Code, ulong ShardId);
}
