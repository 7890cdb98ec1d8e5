using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Shedding;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Builds the response for <c>/debug/state</c>. The state hash is computed by one caller at a time, and cached until
/// the state changes.
/// </summary>
internal sealed class StateReporter(IReplicationHost replication, HeavyCallers heavyCallers)
{
    private readonly Lock sync = new();
    private PlacementSnapshot? hashedSnapshot;
    private string cachedHash = "";

    /// <summary>Describes this node and its current state.</summary>
    public StateDescription Describe()
    {
        var snapshot = replication.Current;
        var status = replication.Status;
        return new StateDescription(
            NodeId: status.NodeId,
            Role: RoleName.Of(status.Role),
            Term: status.Term,
            LeaderNodeId: status.LeaderNodeId,
            LastIndex: status.LastIndex,
            CommitIndex: status.CommitIndex,
            AppliedIndex: status.AppliedIndex,
            StateIndex: snapshot.AppliedIndex,
            Revision: snapshot.Revision,
            ClockUnixMs: snapshot.ClockUnixMs,
            ClusterNumber: snapshot.Identity?.Number ?? 0,
            ClusterUid: snapshot.Identity?.Uid ?? "",
            AssignmentsEpoch: snapshot.AssignmentsEpoch,
            Workers: snapshot.Workers.Count,
            Collections: snapshot.Collections.Count,
            Shards: snapshot.Shards.Count,
            WaitingFor: status.WaitingFor,
            StateHash: GetOrComputeHash(snapshot),
            HeaviestCallers: heavyCallers.Describe());
    }

    private string GetOrComputeHash(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            if (!ReferenceEquals(hashedSnapshot, snapshot))
            {
                cachedHash = StateHash.Of(snapshot).Hash;
                hashedSnapshot = snapshot;
            }

            return cachedHash;
        }
    }
}
