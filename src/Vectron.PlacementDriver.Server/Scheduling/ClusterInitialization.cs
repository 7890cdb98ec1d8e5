using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: initializes a new cluster with its identity and initial settings.</summary>
internal sealed class ClusterInitialization(IReplicationHost replication, PlacementDriverOptions options) : IScheduledTask
{
    /// <inheritdoc/>
    public Command? GetNextCommand() => replication.Status.Role == RaftRole.Leader && replication.Current.Identity is null
        ? new InitializeCluster(new ClusterIdentity(options.ClusterId, Guid.NewGuid().ToString("N")), options.Seed)
        : null;
}
