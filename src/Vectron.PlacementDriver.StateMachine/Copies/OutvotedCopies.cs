using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// An index of the copies that a scrub or the counts have decided against, by collection and worker. A fan-out search
/// reads all of a worker's copies of a collection, so every route of that collection needs to know them.
/// </summary>
internal sealed class OutvotedCopies
{
    private static readonly Comparer<Entry> Order = Comparer<Entry>.Create(static (left, right) =>
        string.CompareOrdinal(left.Collection, right.Collection) is not 0 and var order
            ? order
            : (left.WorkerId, left.ShardId).CompareTo((right.WorkerId, right.ShardId)));

    private OutvotedCopies(ImmutableSortedSet<Entry> entries) => Entries = entries;

    public static OutvotedCopies None { get; } = new(ImmutableSortedSet.Create<Entry>(Order));

    public ImmutableSortedSet<Entry> Entries { get; }

    /// <summary>Whether a change of a shard changes which of its copies are outvoted.</summary>
    public static bool AreAffected(Shard? before, Shard? after) =>
        (MayHaveAny(before) || MayHaveAny(after)) && !List(before).SequenceEqual(List(after));

    /// <summary>Returns the index after a change of a shard. Null stands for a shard that is new, or gone.</summary>
    public OutvotedCopies Update(Shard? before, Shard? after)
    {
        if (!AreAffected(before, after))
        {
            return this;
        }

        var updated = Entries.Except(List(before)).Union(List(after));
        return updated.IsEmpty ? None : new(updated);
    }

    /// <summary>Whether a worker has an outvoted copy in a collection.</summary>
    public bool HasAny(string collection, ulong workerId)
    {
        // No shard has the id 0, so the search ends just before the worker's first entry.
        var position = ~Entries.IndexOf(new Entry(collection, workerId, ShardId: 0));
        return position < Entries.Count
            && Entries[position].WorkerId == workerId
            && Entries[position].Collection == collection;
    }

    private static bool MayHaveAny(Shard? shard) =>
        shard is { Retiring: false } and not { CopyRecords: null, CountDifference: null, Move: null };

    private static IEnumerable<Entry> List(Shard? shard)
    {
        if (shard is null || !MayHaveAny(shard))
        {
            return [];
        }

        // A removed replica has lost its mark, but its worker searches it until it has left the group.
        var isLeaving = shard.Move is { Kind: MoveKind.CopyRepair, Phase: MovePhase.Removing, IsRollBack: false };
        return shard.GetMarkedWorkerIds()
            .Union((shard.CountDifference?.Outliers ?? []).Select(outlier => outlier.WorkerId))
            .Union(isLeaving ? [shard.Move!.SourceId] : [])
            .Select(workerId => new Entry(shard.Collection, workerId, shard.Id));
    }

    internal readonly record struct Entry(string Collection, ulong WorkerId, ulong ShardId);
}
