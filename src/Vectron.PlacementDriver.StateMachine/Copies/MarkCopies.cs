using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Marks a worker's copies as incomplete after a scrub found missing vectors. Skips retiring shards, and copies that
/// are already marked or that the worker no longer holds. Returns the number of new marks.
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker.
/// </summary>
/// <param name="WorkerId">The worker; may be search-only.</param>
/// <param name="ShardIds">The shards.</param>
/// <param name="VectorIds">
/// An optional list with the id of one missing vector for each shard. Empty and overlong ids are not stored.
/// </param>
public sealed record MarkCopies(ulong WorkerId, ImmutableArray<ulong> ShardIds, ImmutableArray<string>? VectorIds = null) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        if (ShardIds.IsDefaultOrEmpty)
        {
            return "shard_ids is required";
        }

        if (VectorIds is not { } ids)
        {
            return null;
        }

        var hasOnePerShard = ids.Length == ShardIds.Length && !ids.Contains(null!);
        return hasOnePerShard ? null : "vector_ids must have one entry for each of shard_ids";
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level3.MarkedCopies;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        // Assume the worst case, in which JSON escapes every character.
        const int BytesPerShardId = 21, BytesPerCharacter = 6, SeparatorLength = 1;
        var shardIdBytes = BytesPerShardId * ShardIds.Length;
        var vectorIds = VectorIds ?? [];
        var vectorIdBytes = vectorIds.Sum(id => BytesPerCharacter * (id.Length + SeparatorLength));
        return base.EstimateBytes() + shardIdBytes + vectorIdBytes;
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is not { } worker)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        var markedShardIds = new List<ulong>();
        foreach (var (position, id) in ShardIds.Index())
        {
            if (draft.FindShard(id) is not { Retiring: false } shard)
            {
                continue;
            }

            var holdsCopy = worker.IsSearchOnly || shard.Replicas.Contains(WorkerId);
            if (holdsCopy && !draft.GetReplica(shard, worker).IsMarked)
            {
                var vectorId = FindStorableVectorId(position);

                // This command does not say how much of the sample the copy held, so assume the worst.
                var finding = new CopyFinding(WorkerId, CopyVerdict.Lacking, HeldPercent: 0, vectorId);
                draft.Put(shard.WithFinding(draft, finding));
                markedShardIds.Add(id);
            }
        }

        if (markedShardIds.Count > 0)
        {
            draft.AddCopyEntry(MessageCode.CopiesMarked, WorkerId, markedShardIds);
        }

        return CommandOutcome.Accepted((ulong)markedShardIds.Count);
    }

    private string? FindStorableVectorId(int position)
    {
        var vectorId = VectorIds?[position];
        var isStorable = vectorId is { Length: > 0 and <= MissingVector.MaxIdLength };
        return isStorable ? vectorId : null;
    }
}
