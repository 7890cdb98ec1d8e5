using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Reduces the vector bytes on an overloaded worker, the source. Sources and targets are identified by their positions
/// in <see cref="candidates"/>.
/// </summary>
internal sealed partial class LoadPlanner
{
    private bool TryMoveBytesAway(int source)
    {
        var minBytes = GetMinLoadToMove(byteLoads, source);
        var heavyShards = FindHeaviestShards(source, minBytes);
        foreach (var target in byteLoads.Ascending.Take(MaxTargetsToTry))
        {
            // The least loaded targets come first, so the search ends at the source itself, or at the first target that
            // is too loaded even for the smallest move.
            if (target == source || !byteLoads.ImprovesBalance(source, target, minBytes))
            {
                return false;
            }

            // The replica counts must stay balanced, so the two workers normally swap replicas. A single move is enough
            // if the source has one more: counts of 5 and 4 become 4 and 5.
            var isPlanned = SourceHasOneMoreReplica(source, target)
                ? TryMoveHeavyShard(heavyShards, source, target)
                : TrySwapHeavyShard(heavyShards, minBytes, source, target);
            if (isPlanned)
            {
                return true;
            }
        }

        return false;
    }

    private SizedShard[] FindHeaviestShards(int source, long minBytes) =>
    [
        .. FindMovableShards(source, shard => !LeadsHotShard(source, shard))
            .Select(shard => new SizedShard(shard, loadMap.GetBytes(shard.Id)))
            .Where(entry => entry.Bytes >= minBytes)
            .OrderByDescending(entry => entry.Bytes)
            .ThenBy(entry => Leads(source, entry.Shard)) // Followers come first, because their moves need no election.
            .ThenBy(entry => entry.Shard.Id)
            .Take(MaxShardsToTry),
    ];

    // The leader of a hot shard is not moved to balance bytes, because its many queries would shift to another worker.
    private bool LeadsHotShard(int position, Shard shard) => Leads(position, shard) && loadMap.IsHot(shard.Id);

    private bool TryMoveHeavyShard(SizedShard[] heavyShards, int source, int target)
    {
        foreach (var (shard, bytes) in heavyShards)
        {
            var wouldHelp = EvensBytes(source, target, bytes);
            if (wouldHelp && KeepsCollectionSpread(shard, source, target) && MayMoveBetween(shard, source, target))
            {
                PlanMove(shard, source, target, ExplainByteOverload(source));
                return true;
            }
        }

        return false;
    }

    // The move must improve the balance between the two, and must not leave the source too far below its fair share.
    private bool EvensBytes(int source, int target, long bytes) =>
        byteLoads.ImprovesBalance(source, target, bytes) && byteLoads.CanSpare(source, bytes);

    private bool TrySwapHeavyShard(SizedShard[] heavyShards, long minBytes, int source, int target)
    {
        if (heavyShards.Length == 0)
        {
            return false;
        }

        var lightShards = FindLightestFollowers(target);
        foreach (var heavy in heavyShards)
        {
            if (FindSwapPartner(heavy, lightShards, minBytes, source, target) is { } lightShard)
            {
                PlanSwap(heavy.Shard, lightShard, source, target, ExplainByteOverload(source));
                return true;
            }
        }

        return false;
    }

    private SizedShard[] FindLightestFollowers(int target) =>
    [
        .. FindMovableShards(target, shard => !Leads(target, shard))
            .Select(shard => new SizedShard(shard, loadMap.GetBytes(shard.Id)))
            .OrderBy(entry => entry.Bytes)
            .ThenBy(entry => entry.Shard.Id)
            .Take(MaxShardsToTry),
    ];

    private Shard? FindSwapPartner(SizedShard heavy, SizedShard[] lightShards, long minBytes, int source, int target)
    {
        foreach (var light in lightShards)
        {
            var shiftedBytes = heavy.Bytes - light.Bytes;
            if (shiftedBytes < minBytes)
            {
                // The lightest shards come first, so every later swap would shift even fewer bytes.
                return null;
            }

            var wouldHelp = light.Shard.Id != heavy.Shard.Id && EvensBytes(source, target, shiftedBytes);
            if (!wouldHelp)
            {
                continue;
            }

            var isEachAllowedAlone = MayMoveBetween(heavy.Shard, from: source, to: target)
                && MayMoveBetween(light.Shard, from: target, to: source);
            if (isEachAllowedAlone && MayMoveTogether(heavy.Shard, light.Shard, source, target))
            {
                return light.Shard;
            }
        }

        return null;
    }

    private CodedMessage ExplainByteOverload(int source)
    {
        var heldBytes = Wording.FormatBytes(byteLoads[source]);
        var fairShare = Wording.FormatBytes(byteLoads.GetFairShare(source));
        return MessageCode.PlanBytes.With(GetWorkerId(source), heldBytes, fairShare);
    }

    private readonly record struct SizedShard(Shard Shard, long Bytes);
}
