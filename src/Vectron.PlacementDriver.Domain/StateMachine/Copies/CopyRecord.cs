using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>The stored reason of one copy.</summary>
/// <param name="WorkerId">The worker that holds the copy. A search-only worker can only be marked.</param>
/// <param name="Reason">The reason; never <see cref="CopyReason.None"/>.</param>
/// <param name="Revision">When something last spoke against the copy. A scrub that began earlier cannot clear it.</param>
/// <param name="HeldMost">Whether a marked copy had at least 90 % of its last sample right.</param>
[method: JsonConstructor]
public readonly record struct CopyRecord(ulong WorkerId, CopyReason Reason, long Revision, bool HeldMost = false);
