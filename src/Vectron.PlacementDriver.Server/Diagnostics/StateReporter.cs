using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Builds the response for <c>/debug/state</c>. The state hash is computed by one caller at a time, and cached until
/// the state changes.
/// </summary>
internal sealed class StateReporter(IReplicationHost replication)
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
            GetOrComputeHash(snapshot));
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
