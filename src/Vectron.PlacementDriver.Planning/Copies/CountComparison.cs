using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>
/// Finds copies that differ, from the vector counts in heartbeats. Replicas that have applied the same log must hold
/// the same number of vectors. The leader keeps this in memory, so that only the findings reach the log.
/// </summary>
/// <remarks>
/// The stored counts and indexes are not used, because they may come from different heartbeats.
/// </remarks>
public sealed class CountComparison
{
    private const int RoundsForFinding = 3;

    // How many rounds have seen unequal counts since one saw equal ones, by shard id.
    private readonly SortedDictionary<ulong, int> unequalRounds = [];

    /// <summary>Compares one new heartbeat of each worker, and returns the findings that begin or end.</summary>
    public ImmutableArray<ComparedCounts> Compare(PlacementSnapshot state, IEnumerable<RecordHeartbeat> heartbeats)
    {
        var changes = ImmutableArray.CreateBuilder<ComparedCounts>();
        var reports = heartbeats.SelectMany(ReadReports).ToLookup(report => report.ShardId);
        foreach (var group in reports)
        {
            if (state.FindShard(group.Key) is { Retiring: false } shard
                && (shard.Move is null || FindsOutliers(state))
                && Judge(state, shard, group) is { } change
                && changes.Count < RecordComparedCounts.MaxShards)
            {
                changes.Add(change);
            }
        }

        foreach (var shardId in unequalRounds.Keys.Where(id => !reports.Contains(id)).ToArray())
        {
            unequalRounds.Remove(shardId);
        }

        return changes.ToImmutable();
    }

    private static IEnumerable<CountReport> ReadReports(RecordHeartbeat heartbeat) => heartbeat.ShardLoads.Join(
        heartbeat.Progress.Where(progress => progress.AppliedIndex > 0),
        load => load.ShardId,
        progress => progress.ShardId,
        (load, progress) => new CountReport(load.ShardId, heartbeat.WorkerId, progress.AppliedIndex, load.Vectors));

    private static bool FindsOutliers(PlacementSnapshot state) => state.FeatureLevel >= Level14.OutlyingCounts;

    private ComparedCounts? Judge(PlacementSnapshot state, Shard shard, IEnumerable<CountReport> reports)
    {
        // Most shards agree, and then need no closer look.
        var stored = shard.CountDifference;
        var first = reports.First();
        var wasEqual = stored is null && !unequalRounds.ContainsKey(shard.Id);
        if (wasEqual && reports.All(each => each.Vectors == first.Vectors))
        {
            return null;
        }

        var round = new CountRound(state, shard, reports);
        if (stored is not null && round.Ends(stored))
        {
            unequalRounds.Remove(shard.Id);
            return new(shard.Id, shard.Epoch);
        }

        var news = (FindsOutliers(state) ? round.FindNewOutliers() : null)
            ?? (stored is null ? round.FindUnequalPair() : null);
        if (news is null)
        {
            // Reports at different indexes show nothing either way.
            if (round.HasOneIndex)
            {
                unequalRounds.Remove(shard.Id);
            }

            return null;
        }

        var rounds = unequalRounds[shard.Id] = unequalRounds.GetValueOrDefault(shard.Id) + 1;
        if (rounds < RoundsForFinding)
        {
            return null;
        }

        unequalRounds.Remove(shard.Id);
        return new(shard.Id, shard.Epoch) { Difference = news };
    }
}
