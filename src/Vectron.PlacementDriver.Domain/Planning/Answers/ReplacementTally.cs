using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Sorts shards by whether their replicas on some stopping workers could be replaced.</summary>
/// <remarks>The placement context must exclude the stopping workers as targets.</remarks>
internal sealed class ReplacementTally(
    PlacementSnapshot snapshot, PlacementContext context, IdDictionary<Worker> stopping)
{
    private const int MaxRejections = 100_000;
    private const int SampleSize = 4;

    // The predicate is a field, so that it is not allocated again for each shard.
    private readonly Predicate<ulong> keepsRunning = id => !stopping.ContainsKey(id);

    // How many targets the deciders have rejected, over all shards.
    private int rejectionCount;

    /// <summary>The shards that would keep a silent replica, because its replacement might be empty.</summary>
    public List<ulong> KeepingSilentReplicas { get; } = [];

    /// <summary>The shards for whose replacements too few workers were found.</summary>
    public List<ulong> Unrepairable { get; } = [];

    /// <summary>Whether the stopping workers could be drained without risking an empty copy.</summary>
    public bool CanDrain { get; private set; } = true;

    public void Add(Shard shard)
    {
        // Each replica on a stopping worker would be the source of a move.
        var sourceIds = shard.Replicas.RemoveAll(keepsRunning);
        if (sourceIds.Any(id => CopyRule.IsKeptWhileSilent(snapshot, shard, id)))
        {
            KeepingSilentReplicas.Add(shard.Id);
        }
        else if (!HasEnoughTargets(shard, sourceIds))
        {
            Unrepairable.Add(shard.Id);
        }

        CanDrain = CanDrain
            && sourceIds.All(id => CopyRule.MayReplace(snapshot, shard, MoveKind.Drain, id, target: null));
    }

    private bool HasEnoughTargets(Shard shard, ImmutableArray<ulong> sourceIds)
    {
        var targets = context.GetMatchingWorkers(shard).EligibleWorkers;
        var needed = sourceIds.Length;
        for (var i = 0; needed > 0 && i < targets.Length; i++)
        {
            // To limit the cost, only a sample of the workers is tried once there have been many rejections. The sample
            // leaves room for the shard's own replicas, which cannot be targets. If it has too few targets, the shard
            // counts as unrepairable.
            var isBeyondSample = i >= shard.Replicas.Length + SampleSize;
            if (rejectionCount >= MaxRejections && isBeyondSample)
            {
                return false;
            }

            // A request names only one source, so the first stopping replica stands for all of them.
            var request = new PlacementRequest(context, targets[i], shard, MoveKind.Repair, sourceIds[0]);
            if (DeciderChain.EvaluateShard(request) == Verdict.No)
            {
                rejectionCount++;
            }
            else
            {
                needed--;
            }
        }

        return needed == 0;
    }
}
