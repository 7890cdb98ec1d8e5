using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>What the loss of one zone would do now, as <c>can-stop --zone</c> judges it.</summary>
/// <param name="Zone">The zone's name.</param>
/// <param name="StoppedShardCount">The number of shards that would lose their majority.</param>
public sealed record ZoneLoss(string Zone, int StoppedShardCount)
{
    // This bounds the answers and the series of the metric.
    private const int MaxZones = 20;

    /// <summary>Judges each named zone, and returns the 20 worst by name. One zone alone gives no entry.</summary>
    public static ImmutableArray<ZoneLoss> Of(PlacementSnapshot snapshot)
    {
        var zones = snapshot.Workers.Values
            .Where(worker => worker is { IsRetired: false, IsSearchOnly: false })
            .GroupBy(worker => worker.Location.Zone, StringComparer.Ordinal)
            .ToArray();
        if (zones.Length < 2)
        {
            return [];
        }

        return
        [
            .. zones.Where(zone => zone.Key.Length > 0)
                .Select(zone => new ZoneLoss(zone.Key, CountStoppedShards(snapshot, [.. zone])))
                .OrderByDescending(loss => loss.StoppedShardCount)
                .Take(MaxZones)
                .OrderBy(loss => loss.Zone, StringComparer.Ordinal),
        ];
    }

    private static int CountStoppedShards(PlacementSnapshot snapshot, Worker[] workers)
    {
        var stopping = new IdDictionary<Worker>().SetItems(workers.Select(each => KeyValuePair.Create(each.Id, each)));
        var quorums = new QuorumTally(snapshot, stopping);

        // A shard with several hosts in the zone is met once for each of them.
        return workers.SelectMany(worker => worker.ShardIds)
            .Where(id => snapshot.Shards[id] is { Retiring: false } shard && quorums.WouldLoseQuorum(shard))
            .Distinct()
            .Count();
    }
}
