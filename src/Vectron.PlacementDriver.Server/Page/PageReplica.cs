namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One replica in the explanation of a shard.</summary>
/// <param name="Worker">The worker's id.</param>
/// <param name="Address">Where gateways reach it; empty when the worker is unknown.</param>
/// <param name="Place">Region, zone and rack, as far as known.</param>
/// <param name="Health">The word for the replica's health.</param>
/// <param name="Copy">The word for its copy's health.</param>
/// <param name="Leads">Whether it is believed to be the leader.</param>
/// <param name="Names">The leader that it named in its last heartbeat; 0 for none.</param>
/// <param name="Founder">Whether it is one of the members that bootstrapped the shard's group.</param>
internal sealed record PageReplica(
    ulong Worker, string Address, string Place, string Health, string Copy, bool Leads, ulong Names, bool Founder);
