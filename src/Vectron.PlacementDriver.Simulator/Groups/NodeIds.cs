namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// A node id names a replica in its Raft group. Its lower half is the worker's id. Its upper half is 0, unless the
/// driver has given a worker with <c>rejoin</c> a new id.
/// </summary>
internal static class NodeIds
{
    public static ulong GetWorkerId(ulong nodeId) => nodeId & uint.MaxValue;
}
