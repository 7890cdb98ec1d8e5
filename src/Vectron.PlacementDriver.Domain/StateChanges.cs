using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Peers;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain;

/// <summary>
/// The changes made by one log entry. Each entity appears once, in order of id or name. Routine heartbeat data, such as
/// a worker's load and heartbeat time, does not count as a change: see <see cref="Worker.DiffersOnlyInHeartbeatData"/>.
/// </summary>
/// <param name="FromRevision">The revision of the state before the entry.</param>
/// <param name="Revision">The revision of the state after it.</param>
public sealed record StateChanges(long FromRevision, long Revision)
{
    /// <summary>The changed workers.</summary>
    public ImmutableArray<EntityChange<Worker>> Workers { get; init; } = [];

    /// <summary>The changed collections.</summary>
    public ImmutableArray<EntityChange<Collection>> Collections { get; init; } = [];

    /// <summary>The changed shards.</summary>
    public ImmutableArray<EntityChange<Shard>> Shards { get; init; } = [];

    /// <summary>The changed placement driver nodes.</summary>
    public ImmutableArray<EntityChange<Peer>> Peers { get; init; } = [];

    /// <summary>The settings before and after; null when they are the same.</summary>
    public EntityChange<ClusterSettings>? Settings { get; init; }

    /// <summary>The number of changes.</summary>
    public int Count => Workers.Length + Collections.Length + Shards.Length + Peers.Length + (Settings is null ? 0 : 1);
}
