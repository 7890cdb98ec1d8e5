using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Takeover;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>
/// A freeze, which protects the cluster while its state may be outdated. Every worker gets an empty assignment list,
/// which workers treat as "no change". Nothing is placed, moved or removed until the freeze has ended. Without a
/// freeze, workers would follow outdated assignments and delete data.
/// </summary>
public sealed record ClusterFreeze
{
    /// <summary>When the freeze began, by the cluster clock.</summary>
    public required long SinceUnixMs { get; init; }

    /// <summary>Why the state is considered outdated.</summary>
    public required CodedMessage Reason { get; init; }

    /// <summary>
    /// The highest unknown worker id seen in a heartbeat; 0 for none. An id is unknown if the stored state shows that
    /// it has not been issued.
    /// </summary>
    public ulong SeenWorkerId { get; init; }

    /// <summary>
    /// The highest unknown shard id seen in a heartbeat; 0 for none. An id is unknown if the stored state shows that it
    /// has not been issued.
    /// </summary>
    public ulong SeenShardId { get; init; }

    /// <summary>
    /// The highest unknown shard epoch seen in a heartbeat; 0 for none. An epoch is unknown if it is newer than the
    /// shard's stored epoch.
    /// </summary>
    public ulong SeenShardEpoch { get; init; }

    /// <summary>
    /// The progress of a multi-part import; null if no import is running. An operator cannot end the freeze during an
    /// import. The freeze ends when the last part arrives.
    /// </summary>
    public ImportProgress? Import { get; init; }

    /// <summary>By how much restores have raised the shards' epochs; null for any other kind of freeze.</summary>
    [SinceLevel(Level6.RestoredRoutes)]
    public ulong? EpochsRaisedBy { get; init; }

    /// <summary>True if the freeze began only because a backup is arriving; otherwise null.</summary>
    [SinceLevel(Level13.DecidingFields)]
    public bool? IsForRestore { get; init; }

    /// <summary>Rejects a command because the cluster is frozen.</summary>
    /// <param name="action">The rejected action, such as "collection 'docs' cannot be created".</param>
    /// <returns>A rejection that includes the reason for the freeze.</returns>
    public CommandOutcome Reject(CodedMessage action) => CommandOutcome.Rejected(
        RejectionReason.FailedPrecondition, MessageCode.Frozen.With(action, Reason));
}
