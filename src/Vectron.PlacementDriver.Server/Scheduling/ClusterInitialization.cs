using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: initializes a new cluster with its identity and initial settings.</summary>
internal sealed class ClusterInitialization(IReplicationHost replication, PlacementDriverOptions options) : IScheduledTask
{
    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        if (replication.Status.Role != RaftRole.Leader)
        {
            return null;
        }

        var isInitialized = replication.Current.Identity is not null;
        if (isInitialized)
        {
            return null;
        }

        var identity = new ClusterIdentity(options.ClusterId, Uid: Guid.NewGuid().ToString("N"));
        return new InitializeCluster(identity, options.Seed);
    }
}
