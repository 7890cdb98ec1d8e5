using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Testing.VirtualTime;

/// <summary>
/// Checks invariants between consecutive states of the driver: counters and epochs never decrease, no id is reused, and
/// a shard's membership never changes without a new epoch.
/// </summary>
public sealed class StateInvariants
{
    private readonly SortedDictionary<ulong, KnownShard> knownShards = [];
    private ulong highestShardId;

    /// <summary>Resets the checker after the state was replaced with an older one.</summary>
    public void ResetTo(PlacementSnapshot olderState)
    {
        knownShards.Clear();
        foreach (var shard in olderState.Shards.Values)
        {
            knownShards[shard.Id] = new(shard.Epoch, shard.Replicas, shard.Collection);
        }

        highestShardId = olderState.NextShardId - 1;
    }

    /// <summary>Checks one state transition.</summary>
    /// <returns>A description of the violation, or null.</returns>
    public string? Check(PlacementSnapshot before, PlacementSnapshot after)
    {
        if (after.AssignmentsEpoch < before.AssignmentsEpoch
            || after.NextShardId < before.NextShardId
            || after.NextWorkerId < before.NextWorkerId
            || after.Revision < before.Revision
            || after.ClockUnixMs < before.ClockUnixMs)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"a counter decreased at index {after.AppliedIndex}: from {FormatCounters(before)} to {FormatCounters(after)}");
        }

        if (after.AssignmentBytes != before.AssignmentBytes && !HasRightListSizes(after))
        {
            return $"the running totals of the lists' sizes are wrong at index {after.AppliedIndex}";
        }

        return ReferenceEquals(before.Shards, after.Shards) ? null : CheckShards(before, after);
    }

    /// <summary>Whether a node that loads the state from a snapshot would have the same sizes.</summary>
    public static bool HasRightListSizes(PlacementSnapshot state)
    {
        var measured = AssignmentBytes.Of(state);
        return measured.OfSearchOnly == state.AssignmentBytes.OfSearchOnly
            && measured.ByWorker.SequenceEqual(state.AssignmentBytes.ByWorker.Where(entry => entry.Value != 0));
    }

    private string? CheckShards(PlacementSnapshot before, PlacementSnapshot after)
    {
        foreach (var (id, shard) in after.Shards)
        {
            if (before.Shards.TryGetValue(id, out var previous) && ReferenceEquals(previous, shard))
            {
                continue;
            }

            if (CheckShard(shard) is { } problem)
            {
                return problem;
            }
        }

        highestShardId = Math.Max(highestShardId, after.NextShardId - 1);
        return null;
    }

    private string? CheckShard(Shard shard)
    {
        if (shard.LearnerId is { } learnerId && !(shard.IsHost(learnerId) && shard.BeganAsLearner(learnerId)))
        {
            return $"the learner {learnerId} of shard {shard.Id} is no host, or did not begin as a learner";
        }

        if (!knownShards.TryGetValue(shard.Id, out var known))
        {
            knownShards[shard.Id] = new(shard.Epoch, shard.Replicas, shard.Collection);
            return shard.Id <= highestShardId ? $"shard id {shard.Id} was already used" : null;
        }

        if (known.Collection != shard.Collection)
        {
            return $"shard {shard.Id} of '{known.Collection}' now belongs to '{shard.Collection}'";
        }

        if (shard.Epoch < known.Epoch)
        {
            return $"the epoch of shard {shard.Id} decreased from {known.Epoch} to {shard.Epoch}";
        }

        if (shard.Epoch == known.Epoch && !shard.Replicas.AsSpan().SequenceEqual(known.Replicas.AsSpan()))
        {
            return $"shard {shard.Id} has [{string.Join(", ", shard.Replicas)}] at epoch {shard.Epoch}, "
                + $"but earlier had [{string.Join(", ", known.Replicas)}]";
        }

        knownShards[shard.Id] = new(shard.Epoch, shard.Replicas, shard.Collection);
        return null;
    }

    private static string FormatCounters(PlacementSnapshot state) => string.Create(
        CultureInfo.InvariantCulture,
        $"assignments_epoch {state.AssignmentsEpoch}, next shard {state.NextShardId}, next worker {state.NextWorkerId}, revision {state.Revision}, clock {state.ClockUnixMs}");

    private sealed record KnownShard(ulong Epoch, ImmutableArray<ulong> Replicas, string Collection);
}
