using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Readable names of moves.</summary>
public static class MoveName
{
    /// <summary>The name of a move kind.</summary>
    public static string Of(MoveKind kind) => ToMessageCode(kind).With();

    /// <summary>The name of a move phase.</summary>
    public static string Of(MovePhase phase) => phase switch
    {
        MovePhase.Starting => "starting",
        MovePhase.Adding => "adding",
        MovePhase.CatchingUp => "catching up",
        MovePhase.RemovalDue => "removal due",
        _ => "removing",
    };

    /// <summary>Names a move, such as "repair of shard 3 from worker 1 to worker 4".</summary>
    public static CodedMessage Of(ulong shardId, ShardMove move) => Of(shardId, move.Kind, move.SourceId, move.TargetId);

    /// <summary>Names a move. A source or target id of 0 means that the move has no such worker.</summary>
    public static CodedMessage Of(ulong shardId, MoveKind kind, ulong sourceId, ulong targetId)
    {
        var name = ToMessageCode(kind).With();
        return (sourceId, targetId) switch
        {
            (0, 0) => MessageCode.MoveOfShard.With(name, shardId),
            (_, 0) => MessageCode.MoveFrom.With(name, shardId, sourceId),
            (0, _) => MessageCode.MoveTo.With(name, shardId, targetId),
            _ => MessageCode.MoveFromTo.With(name, shardId, sourceId, targetId),
        };
    }

    private static MessageCode ToMessageCode(MoveKind kind) => kind switch
    {
        MoveKind.Repair => MessageCode.MoveKindRepair,
        MoveKind.FillUp => MessageCode.MoveKindFillUp,
        MoveKind.Drain => MessageCode.MoveKindDrain,
        MoveKind.Rule => MessageCode.MoveKindRule,
        MoveKind.Trim => MessageCode.MoveKindTrim,
        _ => MessageCode.MoveKindRebalance,
    };
}
