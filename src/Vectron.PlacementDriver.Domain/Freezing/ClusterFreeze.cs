using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Takeover;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>
/// A freeze, which protects the cluster while its state may be outdated. Every worker gets an empty assignment list,
/// which workers treat as "no change". Nothing is placed, moved or removed until an operator ends the freeze. Without a
/// freeze, workers would follow outdated assignments and delete data.
/// </summary>
public sealed record ClusterFreeze
{
    /// <summary>When the freeze began, by the cluster clock.</summary>
    public required long SinceUnixMs { get; init; }

    /// <summary>Why the state is considered outdated.</summary>
    public required CodedMessage Reason { get; init; }

    /// <summary>The highest worker id that a heartbeat has reported but this state never issued; 0 for none.</summary>
    public ulong SeenWorkerId { get; init; }

    /// <summary>The highest shard id that a heartbeat has reported but this state never issued; 0 for none.</summary>
    public ulong SeenShardId { get; init; }

    /// <summary>
    /// The highest reported shard epoch that is newer than the stored epoch of its shard; 0 for none.
    /// </summary>
    public ulong SeenShardEpoch { get; init; }

    /// <summary>Set while a multi-part import is in progress. Only the last part ends this freeze.</summary>
    public ImportProgress? Import { get; init; }

    /// <summary>Rejects a command because the cluster is frozen.</summary>
    /// <param name="action">The rejected action, such as "collection 'docs' cannot be created".</param>
    /// <returns>A rejection that includes the reason for the freeze.</returns>
    public CommandOutcome Reject(CodedMessage action) => CommandOutcome.Rejected(
        RejectionReason.FailedPrecondition, MessageCode.Frozen.With(action, Reason));
}
