using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>Plays an operator who scrubs a shard when the driver says that its move waits for a scrub.</summary>
internal static class RequestedScrubs
{
    public static IEnumerable<Shard> FindShards(PlacementSnapshot state) => state.Shards.Values.Where(shard =>
        shard.Move is not null
        && MoveObstacle.Find(state, shard)?.ToString().Contains("vectron-pd scrub", StringComparison.Ordinal) == true);

    /// <summary>Compares what the copies of a shard really hold; null if one of them cannot answer.</summary>
    public static RecordScrub? Scrub(PlacementSnapshot state, Shard shard, ShardGroups groups)
    {
        if (!shard.Replicas.All(id => groups.CanServe(shard.Id, id)))
        {
            return null;
        }

        var lackingIds = shard.Replicas.Where(id => groups.HasWorseCopy(shard.Id, id)).ToArray();
        var holderIds = shard.Replicas.Except(lackingIds).ToArray();
        ImmutableArray<CopyFinding> findings =
            [.. lackingIds.Select(id => new CopyFinding(id, CopyVerdict.Lacking, HeldPercent: 0))];
        ImmutableArray<CopyDifference> differences =
            [.. lackingIds.SelectMany(id => holderIds.Select(holderId => new CopyDifference(id, holderId)))];
        var index = ScrubSchedule.GetAppliedIndex(state, shard);
        var result = new ScrubResult(state.Revision, index, findings, differences);
        return new RecordScrub([new ScrubbedShard(shard.Id, shard.Epoch, shard.Replicas, [], result)]);
    }
}
