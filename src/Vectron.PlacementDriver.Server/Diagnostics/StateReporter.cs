using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Builds the response for <c>/debug/state</c>.</summary>
internal sealed class StateReporter(IReplicationHost replication, HeavyCallers heavyCallers)
{
    // The table is weak, so that one request does not keep its state in memory until the next.
    private readonly ConditionalWeakTable<PlacementSnapshot, string> hashes = [];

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
            StateHash: hashes.GetValue(snapshot, static state => StateHash.Of(state).Hash),
            HeaviestCallers: heavyCallers.Describe());
    }
}
