using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>
/// Compares a frozen state with what the workers report, and lists the reasons why it is not yet safe to end the
/// freeze.
/// </summary>
/// <remarks>
/// A frozen state may be outdated. Say it comes from a backup in which a shard is on workers 1, 2 and 3, but worker 4
/// has since replaced worker 3. If the old members were assigned again, worker 4 would delete its data. So the state
/// must first <em>adopt</em> the members that each shard's leader reports.
/// </remarks>
public sealed record FreezeReview
{
    // Shard leaders report their members every 15 s.
    private const long ReportPeriodMs = 15_000;

    /// <summary>
    /// Shards whose reported members differ from the stored members, sorted by id.
    /// </summary>
    public required ImmutableArray<ulong> ShardsWithDifferentMembers { get; init; }

    /// <summary>
    /// The shards in <see cref="ShardsWithDifferentMembers"/> whose reported members cannot be adopted, sorted by id.
    /// </summary>
    public required ImmutableArray<ulong> ShardsWithUnadoptableMembers { get; init; }

    /// <summary>Shards whose leaders have not reported their members since the freeze began, sorted by id.</summary>
    public required ImmutableArray<ulong> UnreportedShards { get; init; }

    /// <summary>
    /// Shards with an unconfirmed leader, sorted by id. A worker claims to be the shard's leader, but no replica has
    /// confirmed that claim. The members that this worker reports are not adopted.
    /// </summary>
    public required ImmutableArray<ulong> ShardsWithUnconfirmedLeader { get; init; }

    /// <summary>The reasons why the freeze should not be ended yet; empty if it is safe.</summary>
    public required ImmutableArray<CodedMessage> Obstacles { get; init; }

    /// <summary>Reviews a frozen state. Scans all shards.</summary>
    public static FreezeReview Of(PlacementSnapshot snapshot, ClusterFreeze freeze) =>
        Of(snapshot, snapshot.Shards.Values, freeze, isRestoring: snapshot.IncomingBackup is not null);

    /// <inheritdoc cref="Of(PlacementSnapshot, ClusterFreeze)"/>
    internal static FreezeReview Of(IPlacementState state, IEnumerable<Shard> shards, ClusterFreeze freeze, bool isRestoring)
    {
        var unconfirmed = ImmutableArray.CreateBuilder<ulong>();
        var differing = ImmutableArray.CreateBuilder<ulong>();
        var unadoptable = ImmutableArray.CreateBuilder<ulong>();
        var unreported = ImmutableArray.CreateBuilder<ulong>();

        // The workers may have completed splits and merges after the backup, and so replaced some shards.
        var completedReshapes = CompletedReshapes.Find(state, freeze);
        var replacedShardIds = completedReshapes.SelectMany(reshape => reshape.Origins).ToImmutableSortedSet();
        foreach (var shard in shards)
        {
            if (shard.Retiring || replacedShardIds.Contains(shard.Id))
            {
                continue;
            }

            if (shard.ClaimedById is not null)
            {
                unconfirmed.Add(shard.Id);
            }

            if (shard.Reported is not { } group)
            {
                if (MustWaitForReport(state, shard, freeze))
                {
                    unreported.Add(shard.Id);
                }
            }
            else if (!MembershipAdoption.MatchesReplicas(shard, group))
            {
                differing.Add(shard.Id);
                if (MembershipAdoption.FindObstacleToAdoption(state, shard, group) is not null)
                {
                    unadoptable.Add(shard.Id);
                }
            }
        }

        var review = new FreezeReview
        {
            ShardsWithDifferentMembers = differing.ToImmutable(),
            ShardsWithUnadoptableMembers = unadoptable.ToImmutable(),
            UnreportedShards = unreported.ToImmutable(),
            ShardsWithUnconfirmedLeader = unconfirmed.ToImmutable(),
            Obstacles = [],
        };

        // The obstacles are derived from the lists above.
        return review with { Obstacles = [.. review.FindObstacles(state, freeze, isRestoring)] };
    }

    private static bool MustWaitForReport(IPlacementState state, Shard shard, ClusterFreeze freeze)
    {
        // The members may have changed since the backup. So the wait has a time limit only if a report may never come.
        if (MayNeverReport(state, shard) && HaveAllReplicasHadTimeToReport(state, shard, freeze))
        {
            return false;
        }

        // A successor in an unfinished split or merge needs no report while its origins still serve its data.
        return !CompletedReshapes.IsRedundantSuccessor(state, shard);
    }

    private static bool MayNeverReport(IPlacementState state, Shard shard)
    {
        // Only a leader reports members, and only if it is not a basic worker. The shards of basic workers never move,
        // so their stored members are still right.
        var hasNeverHadLeader = !shard.Bootstrapped;
        return hasNeverHadLeader || AreAllReplicasBasicAndRunning(state, shard);
    }

    // A basic worker shows that it runs a shard by naming the shard's leader. Until then, its LeaderView is 0.
    private static bool AreAllReplicasBasicAndRunning(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).All(replica => replica is { Worker.IsBasic: true, LeaderView: not 0 });

    private static bool HaveAllReplicasHadTimeToReport(IPlacementState state, Shard shard, ClusterFreeze freeze)
    {
        var reportsDueUnixMs = freeze.SinceUnixMs + ReportPeriodMs;
        foreach (var workerId in shard.Replicas)
        {
            var worker = state.FindWorker(workerId);
            if (worker is null || worker.LastHeartbeatUnixMs < reportsDueUnixMs)
            {
                return false;
            }
        }

        return true;
    }

    private IEnumerable<CodedMessage> FindObstacles(IPlacementState state, ClusterFreeze freeze, bool isRestoring)
    {
        if (isRestoring)
        {
            yield return MessageCode.BackupBeingRestored.With();
        }

        if (!UnreportedShards.IsEmpty)
        {
            var first = state.FindShard(UnreportedShards[0])!;
            yield return MessageCode.LeadersUnheard.With(UnreportedShards.Length, first.Id, first.Replicas);
        }

        if (!ShardsWithUnadoptableMembers.IsEmpty)
        {
            var first = state.FindShard(ShardsWithUnadoptableMembers[0])!;
            var obstacle = MembershipAdoption.FindObstacleToAdoption(state, first, first.Reported!)!;
            yield return MessageCode.MembersForeign.With(ShardsWithUnadoptableMembers.Length, first.Id, obstacle);
        }

        if (!ShardsWithUnconfirmedLeader.IsEmpty)
        {
            var firstId = ShardsWithUnconfirmedLeader[0];
            var claimantId = state.FindShard(firstId)!.ClaimedById!.Value;
            yield return MessageCode.ShardsClaimed.With(ShardsWithUnconfirmedLeader.Length, firstId, claimantId);
        }

        // Once the freeze ends, workers would delete any running shard that this state does not know.
        var highestUnknownShardId = freeze.SeenShardId;
        if (highestUnknownShardId != 0)
        {
            yield return MessageCode.UnknownShardsRun.With(highestUnknownShardId);
        }
    }
}
