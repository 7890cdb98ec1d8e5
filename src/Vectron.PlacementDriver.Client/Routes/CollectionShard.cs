using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>One shard of a collection as the driver described it.</summary>
/// <param name="Id">The shard's id.</param>
/// <param name="Range">The vector hashes that belong to the shard.</param>
/// <param name="Epoch">The epoch that workers require with every read and write. It can fall after a restore.</param>
/// <param name="LeaderAddress">The shard leader's gRPC address; empty while there is none.</param>
/// <param name="ReplicaAddresses">
/// The gRPC addresses that searches may use, including the leader's. Replicas that are silent, incomplete or in
/// maintenance are omitted if better replicas exist.
/// </param>
public sealed record CollectionShard(
    ulong Id, KeyRange Range, ulong Epoch, string LeaderAddress, ImmutableArray<string> ReplicaAddresses)
{
    /// <summary>
    /// The address to send requests to; empty if there is none. This is the leader's address if the leader is serving.
    /// Otherwise it depends on where the routes came from. Routes from a watch use the first serving replica. Routes
    /// from GetCollectionStatus leave the address empty, because that response does not include worker health.
    /// </summary>
    public string ServingAddress { get; init; } = "";
}
