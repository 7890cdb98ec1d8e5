using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Records which copies a scrub has checked, and what it found. Skips shards and workers that no longer exist.
/// </summary>
/// <param name="Shards">
/// The shards. Older command lines and feature levels send them without a <see cref="ScrubbedShard.Result"/>.
/// </param>
public sealed record RecordScrub(ImmutableArray<ScrubbedShard> Shards) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Shards.IsDefaultOrEmpty)
        {
            return "shards is required";
        }

        foreach (var shard in Shards)
        {
            if (shard is null)
            {
                return "a list of workers is missing";
            }

            if (shard.Validate() is { } error)
            {
                return error;
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel()
    {
        if (!Shards.IsDefault && Shards.Any(HasMissedIds))
        {
            return Level13.MissedIds;
        }

        if (!Shards.IsDefault && Shards.Any(StatesRisk))
        {
            return Level13.CopyRepairs;
        }

        var hasResults = !Shards.IsDefault && Shards.Any(shard => shard?.Result is not null);
        if (!hasResults)
        {
            return Level4.ScrubRecords;
        }

        if (Shards.Any(HasShares))
        {
            return Level12.DifferenceShares;
        }

        var reportsEmptiness = Shards.Any(shard => shard?.Result?.IsEmpty is not null);
        return reportsEmptiness ? Level6.EmptiedShards : Level5.ContinuousScrubs;
    }

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + Shards.Sum(shard => shard.EstimateBytes());

    /// <summary>
    /// Drops what the scrub read from a worker if an operator confirmed that worker's copies after the scrub began. The
    /// confirmation is the newer information.
    /// </summary>
    public RecordScrub WithoutOutdatedReadings(IPlacementState state)
    {
        var confirmations = WorkerEvents.FindConfirmations(state);
        return new RecordScrub([.. Shards.Select(shard => WithoutWorkersConfirmedSince(shard, confirmations))]);
    }

    private static bool HasMissedIds(ScrubbedShard? shard) =>
        shard is { MissedVectors: not null } or { SettledVectors: not null };

    private static bool StatesRisk(ScrubbedShard? shard) =>
        shard?.Result is { Findings.IsDefault: false } result
        && result.Findings.Any(finding => finding is not { OnlyLacks: null, AtRiskPerMille: null });

    private static bool HasShares(ScrubbedShard? shard) =>
        shard?.Result is { Differences.IsDefault: false } result
        && result.Differences.Any(difference => difference is not { HeldPercent: null, Revision: null });

    private static ScrubbedShard WithoutWorkersConfirmedSince(
        ScrubbedShard scrubbed, (ulong WorkerId, long Revision)[] confirmations)
    {
        // Only a result says when the scrub began.
        if (scrubbed.Result is not { } result)
        {
            return scrubbed;
        }

        foreach (var confirmation in confirmations)
        {
            if (confirmation.Revision > result.Revision)
            {
                scrubbed = scrubbed.Without(confirmation.WorkerId);
            }
        }

        return scrubbed;
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var events = new List<CopyEvent>();
        var dropsOutdatedReadings = draft.FeatureLevel >= Level6.OutdatedScrubs;
        var scrubbedShards = dropsOutdatedReadings ? WithoutOutdatedReadings(draft).Shards : Shards;
        foreach (var scrubbed in scrubbedShards)
        {
            if (draft.FindShard(scrubbed.ShardId) is { Retiring: false } shard)
            {
                UpdateShard(draft, shard, scrubbed.WithoutFormerReplicas(shard), events);
                SearchOnlyChecks.Record(draft, scrubbed);
            }
        }

        AddHistoryEntries(draft, events);
        return CommandOutcome.Accepted();
    }

    private static void UpdateShard(PlacementDraft draft, Shard shard, ScrubbedShard scrubbed, List<CopyEvent> events)
    {
        var updated = shard;
        var isComparison = scrubbed.HasReadAllReplicas(draft, shard);
        if (isComparison && shard.NeedsScrub)
        {
            // A restore, an import or a freeze has made a comparison necessary. Recording the epoch clears NeedsScrub.
            updated = shard with { ScrubbedEpoch = shard.Epoch };
        }

        updated = UpdatePoorIndexes(draft, updated, scrubbed, events);

        // A result counts only if this cluster has reached the revision at which the scrub began. Otherwise the scrub
        // ran on another cluster. The steps above make no such check, and also apply to scrubs without a result.
        if (scrubbed.Result is { } result && result.Revision <= draft.CurrentRevision)
        {
            updated = ApplyFindings(draft, updated, result, events);
            updated = shard.NeedsScrub ? updated.WithoutMarkOrigins() : updated;
            updated = new ScrubVisit(draft, updated, scrubbed, result).Record(isComparison);
            updated = CopyDamage.AfterScrub(draft, updated, result);
        }

        updated = updated.WithoutUnneededRepair(draft);
        if (!ReferenceEquals(updated, shard))
        {
            draft.Put(updated);
        }
    }

    private static Shard UpdatePoorIndexes(
        PlacementDraft draft, Shard shard, ScrubbedShard scrubbed, List<CopyEvent> events)
    {
        foreach (var id in shard.Replicas)
        {
            var wasPoor = draft.GetReplica(shard, id).HasPoorIndex;
            shard = IndexVerdicts.Apply(shard, id, scrubbed);
            var isPoor = draft.GetReplica(shard, id).HasPoorIndex;
            if (isPoor != wasPoor)
            {
                var code = isPoor ? MessageCode.PoorIndexFound : MessageCode.IndexGoodAgain;
                events.Add(new CopyEvent(id, code, shard.Id));
            }
        }

        return shard;
    }

    private static Shard ApplyFindings(PlacementDraft draft, Shard shard, ScrubResult result, List<CopyEvent> events)
    {
        foreach (var finding in result.Findings)
        {
            var workerId = finding.WorkerId;
            var holdsCopy = shard.Replicas.Contains(workerId) || draft.SearchOnlyWorkerIds.Contains(workerId);
            if (!holdsCopy)
            {
                continue;
            }

            var isNewMark = finding.Verdict != CopyVerdict.None && !draft.GetReplica(shard, workerId).IsMarked;
            if (isNewMark)
            {
                // Both verdicts mark the copy. CopiesMarked is the message for a copy that lacks vectors.
                var code = finding.Verdict == CopyVerdict.Stale ? MessageCode.CopiesStale : MessageCode.CopiesMarked;
                events.Add(new CopyEvent(workerId, code, shard.Id));
            }

            shard = shard.WithFinding(draft, finding);
        }

        return shard;
    }

    // Adds one entry for each worker and kind of event. The entry counts the shards, and names the first of them.
    private static void AddHistoryEntries(PlacementDraft draft, List<CopyEvent> events)
    {
        var groups = events
            .GroupBy(each => (each.WorkerId, each.Code))
            .OrderBy(group => group.Key.WorkerId)
            .ThenByDescending(group => group.Key.Code);
        foreach (var group in groups)
        {
            var (workerId, code) = group.Key;
            var isHarmless = code == MessageCode.IndexGoodAgain;
            draft.AddCopyEntry(code, workerId, [.. group.Select(each => each.ShardId)], isHarmless);
        }
    }

    private readonly record struct CopyEvent(ulong WorkerId, MessageCode Code, ulong ShardId);
}
