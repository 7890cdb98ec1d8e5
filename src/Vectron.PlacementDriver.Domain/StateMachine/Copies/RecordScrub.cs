using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Records which copies a scrub has checked, and which replicas have a poor index. A replica that was checked and is
/// not listed as poor has a good index again. Skips shards and workers that no longer exist.
/// </summary>
/// <param name="Shards">The shards.</param>
public sealed record RecordScrub(ImmutableArray<ScrubbedShard> Shards) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Shards.IsDefaultOrEmpty ? "shards is required"
        : Shards.Any(shard => shard is not { CheckedWorkerIds.IsDefault: false, PoorIndexWorkerIds.IsDefault: false }) ? "a list of workers is missing"
        : Shards.Any(shard => shard.PoorIndexWorkerIds.Except(shard.CheckedWorkerIds).Any()) ? "poor_index_worker_ids must be among checked_worker_ids"
        : null;

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => FeatureLevels.ScrubRecords;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        const int BytesPerShard = 128, BytesPerWorkerId = 21;
        return base.EstimateBytes() + Shards.Sum(shard => BytesPerShard + (BytesPerWorkerId * (shard.CheckedWorkerIds.Length + shard.PoorIndexWorkerIds.Length)));
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var changes = new List<(ulong WorkerId, bool IsPoor, ulong ShardId)>();
        foreach (var scrubbed in Shards)
        {
            if (draft.FindShard(scrubbed.ShardId) is not { Retiring: false } shard)
            {
                continue;
            }

            var updated = RecordEpoch(draft, shard, scrubbed);
            foreach (var id in shard.Replicas.Where(scrubbed.CheckedWorkerIds.Contains))
            {
                var isPoor = scrubbed.PoorIndexWorkerIds.Contains(id);
                if (isPoor != draft.GetReplica(shard, id).HasPoorIndex)
                {
                    updated = updated.WithPoorIndex(id, isPoor);
                    changes.Add((id, isPoor, shard.Id));
                }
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

        foreach (var group in changes.GroupBy(change => (change.WorkerId, change.IsPoor), change => change.ShardId).OrderBy(group => group.Key))
        {
            var (workerId, isPoor) = group.Key;
            var code = isPoor ? MessageCode.PoorIndexFound : MessageCode.IndexGoodAgain;
            draft.AddHistoryEntry(HistorySubject.Worker, code.With(workerId, group.Count(), group.First()), workerId);
        }

        return CommandOutcome.Accepted();
    }

    // A scrub counts only if it reached every replica that still has its disk.
    private static Shard RecordEpoch(PlacementDraft draft, Shard shard, ScrubbedShard scrubbed) =>
        shard.NeedsScrub
        && scrubbed.Epoch == shard.Epoch
        && shard.Replicas.All(id => scrubbed.CheckedWorkerIds.Contains(id) || draft.GetReplica(shard, id).IsDiskLost)
            ? shard with { ScrubbedEpoch = shard.Epoch }
            : shard;
}
