using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.History;

/// <summary>An event in the cluster, with its reason.</summary>
/// <param name="Revision">The revision of the event. All entries of one command share it.</param>
/// <param name="UnixMs">When the event happened, by the cluster clock.</param>
/// <param name="Subject">The kind of entity that the event concerns.</param>
/// <param name="WorkerId">The affected worker; 0 for none.</param>
/// <param name="ShardId">The affected shard; 0 for none.</param>
/// <param name="Collection">The affected collection; empty for none.</param>
/// <param name="Text">The description of the event.</param>
public sealed record HistoryEntry(
    long Revision, long UnixMs, HistorySubject Subject, ulong WorkerId, ulong ShardId, string Collection, CodedMessage Text);
