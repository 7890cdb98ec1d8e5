using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Records why one worker's copy of a shard may not hold all vectors.</summary>
/// <param name="WorkerId">
/// The worker that holds the copy. A search-only worker has a record only if a scrub has marked its copy as stale or
/// lacking.
/// </param>
/// <param name="Reason">Why the copy is distrusted; never <see cref="CopyReason.None"/>.</param>
/// <param name="Revision">
/// The revision of the latest event that gave a reason to distrust the copy. A scrub that began before this revision
/// cannot clear the record.
/// </param>
/// <param name="HeldMost">
/// For a copy that a scrub has marked: whether at least 90 % of the vectors in the last sample were correct.
/// </param>
[method: JsonConstructor]
public readonly record struct CopyRecord(ulong WorkerId, CopyReason Reason, long Revision, bool HeldMost = false)
{
    /// <summary>When a scrub first marked the copy; null for any other reason, and if that is not known.</summary>
    [SinceLevel(Level13.CopyRepairs)]
    public MarkOrigin? Origin { get; init; }
}
