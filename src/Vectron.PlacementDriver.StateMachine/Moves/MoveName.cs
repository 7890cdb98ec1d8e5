using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Readable names of moves.</summary>
public static class MoveName
{
    /// <summary>The name of a move kind, as plain text.</summary>
    public static string Of(MoveKind kind) => ToMessage(kind).ToString();

    /// <summary>The name of a move phase, as plain text.</summary>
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
        var name = ToMessage(kind);
        return (sourceId, targetId) switch
        {
            (0, 0) => MessageCode.MoveOfShard.With(name, shardId),
            (_, 0) => MessageCode.MoveFrom.With(name, shardId, sourceId),
            (0, _) => MessageCode.MoveTo.With(name, shardId, targetId),
            _ => MessageCode.MoveFromTo.With(name, shardId, sourceId, targetId),
        };
    }

    private static CodedMessage ToMessage(MoveKind kind) => kind switch
    {
        MoveKind.Repair => MessageCode.MoveKindRepair.With(),
        MoveKind.FillUp => MessageCode.MoveKindFillUp.With(),
        MoveKind.CopyRepair => MessageCode.MoveKindCopyRepair.With(),
        MoveKind.Drain => MessageCode.MoveKindDrain.With(),
        MoveKind.Rule => MessageCode.MoveKindRule.With(),
        MoveKind.Trim => MessageCode.MoveKindTrim.With(),
        _ => MessageCode.MoveKindRebalance.With(),
    };
}
