using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: raises the cluster's feature level once every member supports the next level. A member that does not
/// answer blocks the upgrade, because that member may return with its old version.
/// </summary>
internal sealed class FeatureLevelTask(IReplicationHost replication, PlacementDriverOptions options, TimeProvider time) : IScheduledTask
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private Task<ImmutableArray<MemberReport>>? survey;
    private long lastSurveyAt;

    /// <inheritdoc/>
    public Command? Next()
    {
        var state = replication.Current;
        if (state.Identity is null || state.FeatureLevel >= options.MaxFeatureLevel || replication.Role != RaftRole.Leader)
        {
            survey = null;
            return null;
        }

        if (survey is null && (lastSurveyAt == 0 || time.GetElapsedTime(lastSurveyAt) >= Period))
        {
            lastSurveyAt = time.GetTimestamp();
            survey = replication.DescribeMembersAsync(CancellationToken.None);
        }

        if (survey is not { IsCompleted: true } completedSurvey)
        {
            return null;
        }

        // Use each survey only once: a member may be downgraded at any moment.
        survey = null;
        return completedSurvey.IsCompletedSuccessfully && HighestCommonLevel(completedSurvey.GetAwaiter().GetResult()) is var level && level > state.FeatureLevel
            ? new RaiseFeatureLevel(level)
            : null;
    }

    private static int HighestCommonLevel(ImmutableArray<MemberReport> members) =>
        members.Select(member => member.MaxFeatureLevel).DefaultIfEmpty().Min();
}
