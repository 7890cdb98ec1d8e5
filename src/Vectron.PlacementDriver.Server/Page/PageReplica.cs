namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One replica in the web page's explanation of a shard's placement.</summary>
/// <param name="Worker">The worker's id.</param>
/// <param name="Address">The address that gateways connect to; empty when the worker is unknown.</param>
/// <param name="Place">The worker's region, zone and rack, where known.</param>
/// <param name="Health">The name of the replica's health status.</param>
/// <param name="Copy">The status of the replica's data, such as "complete" or "unverified".</param>
/// <param name="Leads">Whether the replica is the shard's leader, and is serving.</param>
/// <param name="Names">The id of the leader that the replica reported in its last heartbeat; 0 for none.</param>
/// <param name="Founder">Whether the replica is an initial member of the shard's Raft group.</param>
internal sealed record PageReplica(
    ulong Worker, string Address, string Place, string Health, string Copy, bool Leads, ulong Names, bool Founder);
