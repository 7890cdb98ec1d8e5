using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// A worker's report during a split or merge: the progress of a new shard (the successor) in copying the vectors of an
/// old shard (the origin).
/// </summary>
/// <param name="ShardId">The successor.</param>
/// <param name="OriginId">The shard that the successor copies from.</param>
/// <param name="IsFollowing">Whether the successor has caught up with the origin and keeps copying new writes.</param>
/// <param name="SealedEpoch">
/// The epoch at which the origin was sealed. The value is 0 until the successor has committed every write from before
/// the seal.
/// </param>
[method: JsonConstructor]
public readonly record struct OriginReport(ulong ShardId, ulong OriginId, bool IsFollowing, ulong SealedEpoch);
