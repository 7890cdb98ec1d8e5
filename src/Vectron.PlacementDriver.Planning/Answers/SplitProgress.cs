using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Says how far a collection's split or merge has come, and what it waits for.</summary>
public static class SplitProgress
{
    /// <summary>The collections with a requested or running split or merge, in order, each with its sentence.</summary>
    public static IEnumerable<(string Collection, string Text)> DescribeAll(PlacementSnapshot state)
    {
        var requested = state.Collections.Values.Where(collection => collection.Split is not null).Select(collection =>
            (collection.Name, $"Collection {QuotedText.Whole(collection.Name)} is being split into "
                + $"{Plural.Of(collection.Split!.Shards, "shard")}: "
                + $"{SplitGoal.Check(state, collection.Name, collection.Split.Shards).Reason}."));
        var others = state.Reshapes.Values
            .Where(reshape => state.Collections[reshape.Collection].Split is null)
            .Select(reshape => (reshape.Collection, Wording.ToSentence(Describe(state, reshape))));
        return requested.Concat(others);
    }

    /// <summary>Says how many of a request's old shards are replaced, and how many vectors are copied.</summary>
    internal static string DescribeDone(PlacementSnapshot state, Collection collection, SplitRequest request)
    {
        var originCount = request.Shards / request.Parts;
        var doneCount = originCount - request.Origins.Length;
        var shards = InvariantText.Of($"{doneCount} of {Plural.Of(originCount, "old shard")}");
        if (DataSize.Of(state, collection) is not { Vectors: var total })
        {
            return $"{shards} done";
        }

        var left = request.Origins.Sum(id => Count(state, id) - CountCopied(state, id));
        return InvariantText.Of($"{shards} done, {total - left} of {Plural.Of(total, "vector")} copied");
    }

    /// <summary>Describes a running split or merge, without its counts.</summary>
    internal static string DescribeWait(PlacementSnapshot state, ShardReshape reshape) =>
        $"the {ReshapeName.Of(reshape)} is {ReshapeName.Of(reshape.Phase)}: {ReshapeObstacle.Find(state, reshape)}";

    private static string Describe(PlacementSnapshot state, ShardReshape reshape)
    {
        var duration = Wording.FormatDuration(state.ClockUnixMs - reshape.PhaseSinceUnixMs);
        var total = Plural.Of(reshape.Origins.Sum(id => Count(state, id)), "vector");
        return $"the {ReshapeName.Of(reshape)} has been {ReshapeName.Of(reshape.Phase)} for {duration}, "
            + InvariantText.Of($"with {CountCopied(state, reshape.Id)} of {total} copied, ")
            + $"and is waiting: {ReshapeObstacle.Find(state, reshape)}";
    }

    // The counts come from different moments, so the successors may seem to have more.
    private static long CountCopied(PlacementSnapshot state, ulong originId) =>
        state.Reshapes.TryGetValue(originId, out var reshape)
            ? Math.Min(reshape.Successors.Sum(id => Count(state, id)), reshape.Origins.Sum(id => Count(state, id)))
            : 0;

    private static long Count(PlacementSnapshot state, ulong shardId) =>
        DataSize.Of(state, state.Shards[shardId])?.Vectors ?? 0;
}
