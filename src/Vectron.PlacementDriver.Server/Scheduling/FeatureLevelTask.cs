using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: raises the cluster's feature level once every member supports the next level. An unreachable member
/// blocks the upgrade, because that member may come back online with its old version.
/// </summary>
internal sealed class FeatureLevelTask(IReplicationHost replication, PlacementDriverOptions options, TimeProvider time) : IScheduledTask
{
    private static readonly TimeSpan QueryInterval = TimeSpan.FromSeconds(5);

    // Asks the members for their levels in the background. It is null between queries.
    private Task<ImmutableArray<MemberReport>>? memberQuery;
    private long? lastQueryTimestamp;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var state = replication.Current;
        var isInitialized = state.Identity is not null;
        var hasLevelToRaise = isInitialized && state.FeatureLevel < options.MaxFeatureLevel;
        if (!hasLevelToRaise || replication.Role != RaftRole.Leader)
        {
            memberQuery = null;
            return null;
        }

        if (memberQuery is null && IsQueryDue())
        {
            lastQueryTimestamp = time.GetTimestamp();
            memberQuery = replication.DescribeMembersAsync(CancellationToken.None);
        }

        if (memberQuery is not { IsCompleted: true } completedQuery)
        {
            return null;
        }

        // Use each query result only once, because a member may be downgraded at any moment.
        memberQuery = null;
        if (!completedQuery.IsCompletedSuccessfully)
        {
            return null;
        }

        var level = GetHighestCommonLevel(completedQuery.GetAwaiter().GetResult());
        return level > state.FeatureLevel ? new RaiseFeatureLevel(level) : null;
    }

    private bool IsQueryDue() => lastQueryTimestamp is not { } last || time.GetElapsedTime(last) >= QueryInterval;

    /// <summary>The level that all members support. It is 0 if one did not answer, which prevents a raise.</summary>
    public static int GetHighestCommonLevel(ImmutableArray<MemberReport> members) =>
        members.IsEmpty ? 0 : members.Min(member => member.MaxFeatureLevel);
}
