using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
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
            // A move's newcomer may report an index before its vectors, and a leaving replica stands still.
            if (state.FindShard(group.Key) is { Retiring: false, Move: null } shard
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

    private static IEnumerable<Report> ReadReports(RecordHeartbeat heartbeat) => heartbeat.ShardLoads.Join(
        heartbeat.Progress.Where(progress => progress.AppliedIndex > 0),
        load => load.ShardId,
        progress => progress.ShardId,
        (load, progress) => new Report(load.ShardId, heartbeat.WorkerId, progress.AppliedIndex, load.Vectors));

    private ComparedCounts? Judge(PlacementSnapshot state, Shard shard, IEnumerable<Report> reports)
    {
        if (shard.CountDifference is { } stored)
        {
            unequalRounds.Remove(shard.Id);
            var pair = reports.Where(report => stored.Concerns(report.WorkerId)).ToArray();
            var areEqualAgain = pair is [var one, var other]
                && (one.Index, one.Vectors) == (other.Index, other.Vectors);
            return areEqualAgain ? new(shard.Id, shard.Epoch) : null;
        }

        // Most shards agree, and then need no closer look.
        var first = reports.First();
        if (!unequalRounds.ContainsKey(shard.Id) && reports.All(report => report.Vectors == first.Vectors))
        {
            return null;
        }

        // A copy that is known to be incomplete has a finding of its own.
        var comparable = reports.Where(report => shard.Replicas.Contains(report.WorkerId))
            .Where(report => state.GetReplica(shard, report.WorkerId) is { IsCredible: true, IsBehind: false })
            .OrderBy(report => (report.Vectors, report.WorkerId))
            .GroupBy(report => report.Index)
            .ToArray();
        if (Array.Find(comparable, equals => equals.First().Vectors != equals.Last().Vectors) is not { } unequal)
        {
            // Reports at different indexes show nothing either way.
            if (comparable.Length <= 1)
            {
                unequalRounds.Remove(shard.Id);
            }

            return null;
        }

        var rounds = unequalRounds[shard.Id] = unequalRounds.GetValueOrDefault(shard.Id) + 1;
        var (fewest, most) = (unequal.First(), unequal.Last());
        var difference = new CountDifference(fewest.WorkerId, fewest.Vectors, most.WorkerId, most.Vectors);
        return rounds < RoundsForFinding ? null : new(shard.Id, shard.Epoch) { Difference = difference };
    }

    private sealed record Report(ulong ShardId, ulong WorkerId, ulong Index, long Vectors);
}
