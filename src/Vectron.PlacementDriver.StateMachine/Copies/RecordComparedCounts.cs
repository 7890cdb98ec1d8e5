using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Stores or ends the finding that a shard's replicas have different numbers of vectors. The finding starts no
/// repair. A shard whose epoch has changed is skipped.
/// </summary>
public sealed record RecordComparedCounts(ImmutableArray<ComparedCounts> Shards) : Command
{
    /// <summary>The most shards in one command.</summary>
    public const int MaxShards = 1_000;

    /// <inheritdoc/>
    public override string? Validate() => Shards.IsDefault || Shards.Length > MaxShards || Shards.Contains(null!)
        ? InvariantText.Of($"shards must have at most {MaxShards} entries, and no null")
        : null;

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        !Shards.IsDefault && Shards.Any(shard => shard?.Difference?.Outliers is not null)
            ? Level14.OutlyingCounts
            : Level13.ComparedCounts;

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + (400 * Shards.Length);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var differing = new List<Shard>();
        foreach (var result in Shards)
        {
            if (draft.FindShard(result.ShardId) is not { Retiring: false } shard || !IsCurrent(result, shard))
            {
                continue;
            }

            var difference = result.Difference is { } found ? found with { Revision = draft.NextRevision } : null;
            var repair = RepairConsent.AfterCounts(shard.Repair, difference);
            shard = shard with { CountDifference = difference, Repair = repair };
            draft.Put(shard);
            if (difference is not null)
            {
                differing.Add(shard);
            }
        }

        if (differing is [var first, ..])
        {
            var message = MessageCode.CountsDifferInShards.With(differing.Count, Describe(first));
            draft.AddHistoryEntry(HistorySubject.Collection, message, shardId: first.Id, collection: first.Collection);
        }

        return CommandOutcome.Accepted();
    }

    /// <summary>Describes the <see cref="Shard.CountDifference"/> of a shard that has one.</summary>
    public static CodedMessage Describe(Shard shard)
    {
        var (workerId, vectors, holderId, holderVectors) = shard.CountDifference!;
        return MessageCode.CountsDiffer.With(shard.Id, workerId, vectors, holderId, holderVectors);
    }

    private static bool IsCurrent(ComparedCounts result, Shard shard) =>
        shard.Epoch == result.Epoch
        && (result.Difference is not { } difference || shard.Replicas.Count(difference.Concerns) == 2);
}
