using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Describes this node's state on demand; the hash is computed once per state, by one caller at a time.</summary>
internal sealed class StateReport(IReplicationHost replication)
{
    private readonly Lock sync = new();
    private PlacementSnapshot? hashedSnapshot;
    private string hash = "";

    /// <summary>Describes this node and its current state.</summary>
    public StateDescription Describe()
    {
        var snapshot = replication.Current;
        var status = replication.Status;
        return new StateDescription(
            status.NodeId,
            RoleName.Of(status.Role),
            status.Term,
            status.LeaderNodeId,
            status.LastIndex,
            status.CommitIndex,
            status.AppliedIndex,
            snapshot.AppliedIndex,
            snapshot.Revision,
            snapshot.ClockUnixMs,
            snapshot.Identity?.Number ?? 0,
            snapshot.Identity?.Uid ?? "",
            snapshot.AssignmentsEpoch,
            snapshot.Workers.Count,
            snapshot.Collections.Count,
            snapshot.Shards.Count,
            status.WaitingFor,
            HashOf(snapshot));
    }

    private string HashOf(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            if (!ReferenceEquals(hashedSnapshot, snapshot))
            {
                hash = StateHash.Of(snapshot).Hash;
                hashedSnapshot = snapshot;
            }

            return hash;
        }
    }
}
