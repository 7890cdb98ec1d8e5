namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One replica in the explanation of a shard.</summary>
/// <param name="Worker">The worker's id.</param>
/// <param name="Address">The worker's address for gateways; empty when the worker is unknown.</param>
/// <param name="Place">Region, zone and rack, as far as known.</param>
/// <param name="Health">The name of the replica's health status.</param>
/// <param name="Copy">The name of the copy's health status.</param>
/// <param name="Leads">Whether the replica is believed to be the leader.</param>
/// <param name="Names">The leader that the replica reported in its last heartbeat; 0 for none.</param>
/// <param name="Founder">Whether the replica is one of the members that bootstrapped the shard's group.</param>
internal sealed record PageReplica(
    ulong Worker, string Address, string Place, string Health, string Copy, bool Leads, ulong Names, bool Founder);
