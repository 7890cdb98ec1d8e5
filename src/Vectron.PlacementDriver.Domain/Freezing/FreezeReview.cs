using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>
/// Compares a frozen state with what the workers report, and lists the reasons why it is not yet safe to end the
/// freeze.
/// </summary>
/// <remarks>
/// After the freeze, each shard's leader follows the assignments from this state. If a leader has reported its members,
/// the state adopts those members. Otherwise the leader might be told to remove members that joined after the backup,
/// and those members would delete data that exists nowhere else. Workers would also delete any running shard that this
/// state does not know.
/// </remarks>
public sealed record FreezeReview
{
    // Shard leaders report their members every 15 s.
    private const long ReportPeriodMs = 15_000;

    /// <summary>
    /// Shards whose reported members differ from the stored members, ascending. The reported members are adopted.
    /// </summary>
    public required ImmutableArray<ulong> Differing { get; init; }

    /// <summary>The shards in <see cref="Differing"/> whose reported members cannot be adopted, ascending.</summary>
    public required ImmutableArray<ulong> Foreign { get; init; }

    /// <summary>Shards whose leaders have not reported their members since the freeze began, ascending.</summary>
    public required ImmutableArray<ulong> Unheard { get; init; }

    /// <summary>
    /// Shards that a worker claims to lead without confirmation from a replica, ascending. The members that this worker
    /// reports are not adopted.
    /// </summary>
    public required ImmutableArray<ulong> Claimed { get; init; }

    /// <summary>The reasons why the freeze should not be ended yet; empty if it is safe.</summary>
    public required ImmutableArray<CodedMessage> Obstacles { get; init; }

    /// <summary>Reviews a frozen state. Scans all shards.</summary>
    public static FreezeReview Of(PlacementSnapshot snapshot, ClusterFreeze freeze) =>
        Of(snapshot, snapshot.Shards.Values, freeze, snapshot.Incoming is not null);

    /// <inheritdoc cref="Of(PlacementSnapshot, ClusterFreeze)"/>
    internal static FreezeReview Of(IPlacementState state, IEnumerable<Shard> shards, ClusterFreeze freeze, bool isRestoring)
    {
        var claimed = ImmutableArray.CreateBuilder<ulong>();
        var (differing, foreign, unheard) = (
            ImmutableArray.CreateBuilder<ulong>(), ImmutableArray.CreateBuilder<ulong>(), ImmutableArray.CreateBuilder<ulong>());
        var dropped = CompletedReshapes.Find(state, freeze).SelectMany(reshape => reshape.Origins).ToImmutableSortedSet();
        foreach (var shard in shards)
        {
            if (shard.Retiring || dropped.Contains(shard.Id))
            {
                continue;
            }

            if (shard.ClaimedById is not null)
            {
                claimed.Add(shard.Id);
            }

            if (shard.Reported is not { } group)
            {
                if (((shard.Bootstrapped && !HasFixedMembers(state, shard)) || !AllReplicasHadTimeToReport(state, shard, freeze)) && !CompletedReshapes.IsDisposableSuccessor(state, shard))
                {
                    unheard.Add(shard.Id);
                }
            }
            else if (!GroupAdoption.MatchesReplicas(shard, group))
            {
                differing.Add(shard.Id);
                if (GroupAdoption.FindObstacleToAdoption(state, shard, group) is not null)
                {
                    foreign.Add(shard.Id);
                }
            }
        }

        var review = new FreezeReview
        {
            Differing = differing.ToImmutable(),
            Foreign = foreign.ToImmutable(),
            Unheard = unheard.ToImmutable(),
            Claimed = claimed.ToImmutable(),
            Obstacles = [],
        };
        return review with { Obstacles = [.. review.FindObstacles(state, freeze, isRestoring)] };
    }

    // Basic workers cannot report members. But their shards never move, so the members cannot have changed since the
    // backup.
    private static bool HasFixedMembers(IPlacementState state, Shard shard) =>
        shard.Replicas.All(id => state.FindWorker(id) is { IsBasic: true } && shard.LeaderViewOf(id) != 0);

    // Every replica has had time to report. If the shard had elected its first leader, a replica would have reported
    // that leader.
    private static bool AllReplicasHadTimeToReport(IPlacementState state, Shard shard, ClusterFreeze freeze)
    {
        foreach (var replica in shard.Replicas)
        {
            if (state.FindWorker(replica) is not { } worker || worker.LastHeartbeatUnixMs < freeze.SinceUnixMs + ReportPeriodMs)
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

        if (!Unheard.IsEmpty)
        {
            var first = state.FindShard(Unheard[0])!;
            yield return MessageCode.LeadersUnheard.With(Unheard.Length, first.Id, first.Replicas);
        }

        if (!Foreign.IsEmpty)
        {
            var first = state.FindShard(Foreign[0])!;
            yield return MessageCode.MembersForeign.With(
                Foreign.Length, first.Id, GroupAdoption.FindObstacleToAdoption(state, first, first.Reported!)!);
        }

        if (!Claimed.IsEmpty)
        {
            yield return MessageCode.ShardsClaimed.With(Claimed.Length, Claimed[0], state.FindShard(Claimed[0])!.ClaimedById!.Value);
        }

        if (freeze.SeenShardId != 0)
        {
            yield return MessageCode.UnknownShardsRun.With(freeze.SeenShardId);
        }
    }
}
