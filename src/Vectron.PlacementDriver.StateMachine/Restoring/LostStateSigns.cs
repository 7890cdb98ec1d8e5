using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>What a new cluster has seen of a lost state. <see cref="LostStateEvidence"/> has the rules.</summary>
/// <param name="LastSign">What last suggested the loss.</param>
/// <param name="UpdatedUnixMs">When the last sign was seen, or the ids were skipped.</param>
internal sealed record LostStateSigns(CodedMessage LastSign, long UpdatedUnixMs)
{
    /// <summary>When a worker of the lost state last reported shards or was refused; null if none has.</summary>
    public long? OldWorkerUnixMs { get; init; }

    /// <summary>The highest worker id that the lost state is known to have used; 0 for none.</summary>
    public ulong SeenWorkerId { get; init; }

    /// <summary>The highest shard id that the lost state is known to have used; 0 for none.</summary>
    public ulong SeenShardId { get; init; }

    /// <summary>
    /// When the ids were skipped, if that was after the first collection; otherwise null. The collections of that time
    /// may have got the lost state's shard ids.
    /// </summary>
    [SinceLevel(Level10.RefinedLostStates)]
    public long? LateSkipUnixMs { get; init; }

    /// <summary>Whether something has happened within the last day.</summary>
    public bool IsRecent(long nowUnixMs) => nowUnixMs - UpdatedUnixMs < TimeSpan.MillisecondsPerDay;
}
