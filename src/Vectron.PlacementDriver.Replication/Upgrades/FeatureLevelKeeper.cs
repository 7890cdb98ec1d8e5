using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication.Upgrades;

/// <summary>
/// On the leader: founds a new cluster, and raises the feature level as far as <see cref="LevelChoice"/> allows.
/// Nothing else writes while the <see cref="ServingGate"/> is closed.
/// </summary>
internal sealed partial class FeatureLevelKeeper(
    RaftNode node, ReplicatedPlacement placement, MemberSurvey survey, BatchCommitter committer,
    ReplicationOptions options, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan IntervalWhileClosed = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan IntervalWhileFollowing = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan IntervalWhileLeading = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(30);

    private bool IsOpen => ServingGate.IsOpen(placement.Current);

    private bool IsFinished => IsOpen && placement.Current.FeatureLevel >= options.MaxFeatureLevel;

    /// <summary>Runs until the cluster has the highest level that this node supports.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!IsFinished)
        {
            var isLeading = node.IsLeader && await TryApplyCommittedEntriesAsync(cancellationToken);
            if (isLeading && !IsFinished)
            {
                await RaiseOrHandOverAsync(cancellationToken);
            }

            var intervalWhileOpen = isLeading ? IntervalWhileLeading : IntervalWhileFollowing;
            await Task.Delay(IsOpen ? intervalWhileOpen : IntervalWhileClosed, time, cancellationToken);
        }
    }

    // Until a node has replayed its log, its cluster may look new or old.
    private async Task<bool> TryApplyCommittedEntriesAsync(CancellationToken cancellationToken)
    {
        try
        {
            await node.WaitForApplyAsync(node.CommitIndex, cancellationToken);
            return true;
        }
        catch (NodeFailedException)
        {
            // The watchdog reports the cause.
            return false;
        }
    }

    private async Task RaiseOrHandOverAsync(CancellationToken cancellationToken)
    {
        // All members have just reported their levels, so one that has stopped since does not hold a new cluster back.
        var firstLevel = placement.Current.Identity is null ? LevelChoice.Choose(node.FirstStart.ReportedLevels) : 0;
        if (firstLevel > 0)
        {
            await RaiseAsync(firstLevel, cancellationToken);
            return;
        }

        var members = await survey.QueryAllAsync(cancellationToken);
        var level = LevelChoice.Choose([.. members.Select(member => member.MaxFeatureLevel)]);
        if (level > 0)
        {
            await RaiseAsync(level, cancellationToken);
        }
        else if (placement.Current.FeatureLevel < FeatureLevels.OldestServed)
        {
            await HandOverToOlderMemberAsync(members, cancellationToken);
        }
    }

    // A new cluster's first entry holds both commands. The raise comes first, so that no setting is lost.
    private async Task RaiseAsync(int level, CancellationToken cancellationToken)
    {
        var state = placement.Current;
        var proposals = ImmutableArray.CreateBuilder<Proposal>();
        if (level > state.FeatureLevel)
        {
            proposals.Add(new Proposal(Guid.CreateVersion7(), new RaiseFeatureLevel(level)));
        }

        ClusterIdentity? identity = null;
        if (state.Identity is null)
        {
            identity = new ClusterIdentity(options.ClusterNumber, Uid: Guid.NewGuid().ToString("N"));
            proposals.Add(new Proposal(Guid.CreateVersion7(), new InitializeCluster(identity, options.FirstSettings)));
        }

        if (proposals.Count == 0)
        {
            return;
        }

        var (_, applied) = await committer.CommitAsync(proposals.ToImmutable(), cancellationToken);
        if (applied is null)
        {
            // The next round, or the next leader, sees whether the entry counts.
            return;
        }

        if (applied.Outcomes.FirstOrDefault(each => each.Reason == RejectionReason.InvalidArgument) is { } refusal)
        {
            throw new InvalidOperationException($"the cluster cannot be founded: {refusal.Message}");
        }

        // If the identity is another, this node had only not yet applied the founding.
        if (identity is not null && identity == placement.Current.Identity)
        {
            committer.Restarts?.RecordFounding();
        }

        LogLevelReached(logger, placement.Current.FeatureLevel);
    }

    // Older nodes can serve at the present level, but only under a leader of their own kind.
    private async Task HandOverToOlderMemberAsync(
        ImmutableArray<MemberReport> members, CancellationToken cancellationToken)
    {
        var successor = members
            .Where(member => member.Status is not null && member.MaxFeatureLevel < FeatureLevels.OldestServed)
            .MaxBy(member => member.Status!.LastIndex);
        if (successor is null)
        {
            // The members that follow this leader have answered too late, and are asked again.
            return;
        }

        LogHandsOver(logger, FeatureLevels.OldestServed, successor.NodeId);
        using var timeout = new CancellationTokenSource(HandOverTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        _ = await node.LeadershipTransfer.TransferAsync(successor.NodeId, linked.Token);
    }

    [LoggerMessage(2223, LogLevel.Information, "The cluster is now at feature level {Level}")]
    private static partial void LogLevelReached(ILogger logger, int level);

    [LoggerMessage(2224, LogLevel.Warning,
        "No majority supports feature level {Level}, so this node passes leadership to node {NodeId}")]
    private static partial void LogHandsOver(ILogger logger, int level, ulong nodeId);
}
