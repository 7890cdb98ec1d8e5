using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>An event in the cluster, with its reason.</summary>
/// <param name="Revision">The revision of the event. All entries of one command share it.</param>
/// <param name="UnixMs">When the event happened, by the cluster clock.</param>
/// <param name="Subject">The kind of entity that the event concerns.</param>
/// <param name="WorkerId">The affected worker; 0 for none.</param>
/// <param name="ShardId">The affected shard; 0 for none.</param>
/// <param name="Collection">The affected collection; empty for none.</param>
/// <param name="Text">The description of the event.</param>
public sealed record HistoryEntry(
    long Revision, long UnixMs, HistorySubject Subject, ulong WorkerId, ulong ShardId, string Collection,
    CodedMessage Text)
{
    /// <summary>The caller whose request caused the event; null if there was none, or if it was not recorded.</summary>
    [SinceLevel(Level12.HistoryActors)]
    public string? By { get; init; }

    /// <summary>
    /// The collections of an outage's entry, in order of their names. Only the lasting history has them, and only as
    /// long as <see cref="OutageNames"/> has room for them. Otherwise null.
    /// </summary>
    [SinceLevel(Level13.LastingHistory)]
    public ImmutableArray<CollectionOutage>? Outages { get; init; }

    /// <summary>Where all workers of an outage are, such as "in zone 'a'"; null if they share no place.</summary>
    [SinceLevel(Level14.DetailedHistory)]
    public string? Place { get; init; }

    /// <summary>The first shards that a worker's event counts, if it counts several; otherwise null.</summary>
    [SinceLevel(Level14.DetailedHistory)]
    public ImmutableArray<ulong>? ShardIds { get; init; }

    /// <summary>What a query adds to the text from the present state. It is not stored.</summary>
    [JsonIgnore]
    public string Remark { get; init; } = "";

    /// <summary>
    /// Returns the kind of change that the entry records, such as "collection-deleted". Empty for the driver's routine,
    /// and null for plain text, which could say anything.
    /// </summary>
    public string? FindChangeKind() => Text.Code is { } code ? ChangeKinds.Of(code, hasCaller: By is not null) : null;

    /// <summary>Returns the entry with a subject that the readers of a feature level know.</summary>
    internal HistoryEntry ToFeatureLevel(int level) =>
        level < Level13.LastingHistory && Subject > HistorySubject.Cluster
            ? this with { Subject = HistorySubject.Cluster }
            : this;
}
