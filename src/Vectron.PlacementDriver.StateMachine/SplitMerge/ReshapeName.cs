using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>Readable names of splits and merges.</summary>
public static class ReshapeName
{
    /// <summary>Returns "split" or "merge".</summary>
    public static string Of(ReshapeKind kind) => kind == ReshapeKind.Split ? "split" : "merge";

    /// <summary>The name of a phase.</summary>
    public static CodedMessage Of(ReshapePhase phase) =>
        phase == ReshapePhase.Copying ? MessageCode.ReshapeCopying.With() : MessageCode.ReshapeSealing.With();

    /// <summary>Describes a split or merge, for example "split of shard 3 into 17 and 18".</summary>
    public static CodedMessage Of(ShardReshape reshape) => reshape.Successors switch
    {
        [var merged] => MessageCode.MergeOfShards.With(reshape.Origins[0], reshape.Origins[1], merged),
        [var left, var right] => MessageCode.SplitOfShard.With(reshape.Origins[0], left, right),
        var parts => MessageCode.SplitOfShardIntoMany.With(reshape.Origins[0], parts[0], parts[^1]),
    };

    /// <summary>Describes a split or merge that has not begun.</summary>
    public static string Of(ReshapeStart start) => start.Kind == ReshapeKind.Split
        ? InvariantText.Of($"split of shard {start.Origins[0]}")
        : InvariantText.Of($"merge of shards {string.Join(" and ", start.Origins)}");
}
