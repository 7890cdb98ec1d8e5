using System.Collections.Immutable;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>
/// Raises the feature level for a call that cannot wait for <see cref="FeatureLevelTask"/>. A cluster stays at the
/// first level until its leader has asked every node which levels it supports. Without this step, an early restore,
/// import or worker's call would run by the rules of the first level, and an operator's command would be refused.
/// </summary>
/// <remarks>This class refuses only what a higher level would allow. The state machine checks the rest.</remarks>
internal sealed class FeatureLevelRaiser(
    StateReader reader, DeadlineTokens deadlines, IReplicationHost replication, PlacementDriverOptions options)
{
    private readonly Lock sync = new();
    private Task<ImmutableArray<MemberReport>>? survey;

    /// <summary>
    /// Raises the level of a cluster that has just been founded, unless that would delay a worker's call for long. The
    /// first level knows nothing of lost states.
    /// </summary>
    public async Task LeaveFirstLevelAsync(ServerCallContext context)
    {
        // A node that has not replayed its log yet looks just founded too, so a read must confirm that.
        var isJustFounded = IsJustFounded(replication.Current)
            && IsJustFounded(await replication.ReadAsync(CallDeadline.Of(context), deadlines.GetToken(context)));
        if (isJustFounded)
        {
            await RaiseAsync(await SurveyBrieflyAsync(context), context);
        }
    }

    /// <summary>
    /// Makes sure that a command is refused for its feature level only if the cluster is really held below it. This
    /// node may not have applied a raise yet, or the cluster may be about to leave the first level.
    /// </summary>
    public async ValueTask LeaveFirstLevelAsync(Command command, ServerCallContext context)
    {
        if (command.CheckFeatureLevel(replication.Current) is null)
        {
            return;
        }

        // A worker may have registered before all nodes answered, so the cluster need not be unused.
        var state = await replication.ReadAsync(CallDeadline.Of(context), deadlines.GetToken(context));
        if (MayLeaveFirstLevel(state))
        {
            await RaiseAsync(await SurveyBrieflyAsync(context), context);
        }
    }

    /// <summary>
    /// For a dry run or a read, which must change nothing: returns the state at the level that a command would find.
    /// </summary>
    /// <param name="state">The state that the call has read.</param>
    /// <param name="neededLevel">The level that the call needs.</param>
    /// <param name="context">The call.</param>
    public async ValueTask<PlacementSnapshot> PredictLevelAsync(
        PlacementSnapshot state, int neededLevel, ServerCallContext context)
    {
        var mayBeRaised = neededLevel > state.FeatureLevel && MayLeaveFirstLevel(state);
        if (!mayBeRaised || RpcMetadata.IsLocalReadRequested(context))
        {
            return state;
        }

        var commonLevel = FeatureLevelTask.GetHighestCommonLevel(await SurveyBrieflyAsync(context));
        return state with { FeatureLevel = Math.Max(state.FeatureLevel, commonLevel) };
    }

    /// <summary>
    /// Raises the feature level to the highest that all members support, if the cluster is unused or the backup needs a
    /// higher level.
    /// </summary>
    /// <param name="backupLevel">The level that a backup needs; 0 for an import.</param>
    /// <param name="isDryRun">Whether to leave the cluster as it is.</param>
    /// <param name="context">The call.</param>
    /// <returns>A state at the resulting level, against which a dry run can be checked.</returns>
    /// <exception cref="RpcException">The resulting level is too low for the restore or import.</exception>
    public async Task<PlacementSnapshot> RaiseForRestoreAsync(
        uint backupLevel, bool isDryRun, ServerCallContext context)
    {
        var state = await reader.ReadAsync(context);
        var isUnusedAtOldLevel = RestoreRule.IsUnused(state) && state.FeatureLevel < FeatureLevels.Newest;
        var isBackupTooNew = backupLevel > state.FeatureLevel;
        var needsHigherLevel = isUnusedAtOldLevel || isBackupTooNew;
        if (!needsHigherLevel)
        {
            return state;
        }

        var members = await ShareSurveyAsync().WaitAsync(deadlines.GetToken(context));
        var commonLevel = FeatureLevelTask.GetHighestCommonLevel(members);
        var resultingState = state with { FeatureLevel = Math.Max(state.FeatureLevel, commonLevel) };
        RequireLevelForBackup(resultingState.FeatureLevel, backupLevel, members);
        ThrowIfBlockedByRerankers(resultingState, members);
        if (!isDryRun)
        {
            await RaiseAsync(members, context);
        }

        return resultingState;
    }

    private bool IsJustFounded(PlacementSnapshot state) => MayLeaveFirstLevel(state) && RestoreRule.IsUnused(state);

    private bool MayLeaveFirstLevel(PlacementSnapshot state) =>
        state is { FeatureLevel: FeatureLevels.First, Freeze: null } && options.MaxFeatureLevel > FeatureLevels.First;

    // Returns no reports if a member is slow to answer.
    private async Task<ImmutableArray<MemberReport>> SurveyBrieflyAsync(ServerCallContext context)
    {
        var members = ShareSurveyAsync();
        return await deadlines.WaitBrieflyAsync(members, context) ? await members : [];
    }

    private Task<ImmutableArray<MemberReport>> ShareSurveyAsync()
    {
        lock (sync)
        {
            if (survey is not { IsCompleted: false })
            {
                survey = replication.DescribeMembersAsync(CancellationToken.None);
            }

            return survey;
        }
    }

    private async Task RaiseAsync(ImmutableArray<MemberReport> members, ServerCallContext context)
    {
        var level = FeatureLevelTask.GetHighestCommonLevel(members);
        if (level > replication.Current.FeatureLevel)
        {
            // The call's idempotency key belongs to the call's own command.
            var raise = new RaiseFeatureLevel(level);
            await replication.ProposeAsync(raise, key: null, CallDeadline.Of(context), deadlines.GetToken(context));
        }
    }

    private static void RequireLevelForBackup(int level, uint backupLevel, ImmutableArray<MemberReport> members)
    {
        if (backupLevel > level)
        {
            throw RpcStatus.FailedPrecondition(string.Create(
                CultureInfo.InvariantCulture,
                $"the backup was made at feature level {backupLevel}, and this cluster is at level "
                + $"{level}. {DescribeNodesBelow(backupLevel, members)}. "
                + $"Run a version that supports it on every node, without -max-feature-level, and restore again"));
        }
    }

    // If the level stays below EarlyRerankers and a reranker has ever registered, the state machine will refuse. Its
    // messages at level 1 may never change, so refuse here, and tell the operator what to do.
    private static void ThrowIfBlockedByRerankers(PlacementSnapshot afterRaise, ImmutableArray<MemberReport> members)
    {
        if (RestoreRule.IsBlockedByRerankers(afterRaise))
        {
            throw RpcStatus.FailedPrecondition(string.Create(
                CultureInfo.InvariantCulture,
                $"the cluster is not new, because a reranker has registered: stop the rerankers, and start the nodes "
                + $"with empty data directories. At feature level {FeatureLevels.EarlyRerankers}, rerankers may keep "
                + $"running. {DescribeNodesBelow(FeatureLevels.EarlyRerankers, members)}"));
        }
    }

    private static string DescribeNodesBelow(uint level, ImmutableArray<MemberReport> members)
    {
        var nodeIds = members.Where(member => member.MaxFeatureLevel < level).Select(member => member.NodeId);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"These nodes do not support level {level} or do not answer: node {string.Join(", node ", nodeIds)}");
    }
}
