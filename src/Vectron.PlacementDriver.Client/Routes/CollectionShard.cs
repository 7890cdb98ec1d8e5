using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>One shard of a collection as the driver described it.</summary>
/// <param name="Id">The shard's id.</param>
/// <param name="Range">The vector hashes that belong to the shard.</param>
/// <param name="Epoch">Workers require it with each read and write of vectors.</param>
/// <param name="LeaderAddress">The shard leader's gRPC address; empty while there is none.</param>
/// <param name="ReplicaAddresses">
/// The gRPC addresses to search, including the leader's. Silent and incomplete replicas, and those in maintenance, are left out while
/// better ones exist.
/// </param>
public sealed record CollectionShard(
    ulong Id, KeyRange Range, ulong Epoch, string LeaderAddress, ImmutableArray<string> ReplicaAddresses)
{
    /// <summary>
    /// The address to ask: the leader's if it serves, otherwise that of the first serving replica, if the source
    /// reports their health. Empty when there is none.
    /// </summary>
    public string ServingAddress { get; init; } = "";
}
