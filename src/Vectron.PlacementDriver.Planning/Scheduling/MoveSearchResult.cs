using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>How the search for one move ended: with a move, throttled, or with none.</summary>
internal readonly struct MoveSearchResult
{
    private MoveSearchResult((Shard Shard, Candidate Target)? move, bool isThrottled)
    {
        Move = move;
        IsThrottled = isThrottled;
    }

    /// <summary>There is no move, and none to wait for.</summary>
    public static MoveSearchResult None => new(move: null, isThrottled: false);

    /// <summary>No move should start now, but one may start once other moves have finished.</summary>
    public static MoveSearchResult Throttled => new(move: null, isThrottled: true);

    /// <summary>The move that can start now; null if the search found no such move.</summary>
    public (Shard Shard, Candidate Target)? Move { get; }

    public bool IsThrottled { get; }

    public static MoveSearchResult Found(Shard shard, Candidate target) => new((shard, target), isThrottled: false);
}
