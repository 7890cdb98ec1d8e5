using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: initializes a new cluster with its identity and initial settings.</summary>
internal sealed class ClusterInitialization(IReplicationHost replication, PlacementDriverOptions options) : IScheduledTask
{
    private Task<ImmutableArray<MemberReport>>? memberQuery;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var state = replication.Current;
        var isInitialized = state.Identity is not null;
        if (isInitialized || replication.Status.Role != RaftRole.Leader)
        {
            memberQuery = null;
            return null;
        }

        if (options.Seed.RouteGraceMs is null || state.FeatureLevel >= FeatureLevels.Participation)
        {
            return Initialize(options.Seed);
        }

        // A snapshot of a lower level would drop the route grace, and the nodes' states would differ. So the level is
        // raised first. If that fails, the value is left out, and FirstValueCheck says so.
        memberQuery ??= replication.DescribeMembersAsync(CancellationToken.None);
        if (memberQuery is not { IsCompleted: true } query)
        {
            return null;
        }

        memberQuery = null;
        var level = query.IsCompletedSuccessfully
            ? FeatureLevelTask.GetHighestCommonLevel(query.GetAwaiter().GetResult())
            : 0;
        return level >= FeatureLevels.Participation
            ? new RaiseFeatureLevel(level)
            : Initialize(options.Seed with { RouteGraceMs = null });
    }

    private InitializeCluster Initialize(ClusterSettings settings) =>
        new(new ClusterIdentity(options.ClusterId, Uid: Guid.NewGuid().ToString("N")), settings);
}
