using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Sorts shards by whether their replicas on some stopping workers could be replaced.</summary>
/// <remarks>The placement context must exclude the stopping workers as targets.</remarks>
internal sealed class ReplacementTally(
    PlacementSnapshot snapshot, PlacementContext context, IdDictionary<Worker> stopping)
{
    // To limit the cost, only a sample of the workers is tried for each shard after this many rejections in total.
    private const int RejectionsBeforeSampling = 100_000;
    private const int SampleSize = 4;

    // The predicate is a field, so that it is not allocated again for each shard.
    private readonly Predicate<ulong> keepsRunning = id => !stopping.ContainsKey(id);

    // How many targets the deciders have rejected, over all shards.
    private int rejectionCount;

    /// <summary>The shards that would keep the replica of a stopped worker, because a new one might be empty.</summary>
    public List<ulong> KeepingSilentReplicas { get; } = [];

    /// <summary>The shards for whose replacements too few workers were found.</summary>
    public List<ulong> Unrepairable { get; } = [];

    /// <summary>Whether the stopping workers could be drained without risking an empty copy.</summary>
    public bool CanDrain { get; private set; } = true;

    public void Add(Shard shard)
    {
        // Each replica on a stopping worker would fall silent, and then be the source of a move.
        var sourceIds = GetStoppingReplicas(shard);
        if (sourceIds.Any(id => snapshot.CopyRules.IsKeptWhileSilent(snapshot, shard, id)))
        {
            KeepingSilentReplicas.Add(shard.Id);
        }
        else if (!HasEnoughTargets(shard, sourceIds))
        {
            Unrepairable.Add(shard.Id);
        }

        CanDrain = CanDrain
            && sourceIds.All(id => snapshot.CopyRules.MayReplace(snapshot, shard, MoveKind.Drain, id, target: null));
    }

    private ImmutableArray<ulong> GetStoppingReplicas(Shard shard) => shard.Replicas.RemoveAll(keepsRunning);

    private bool HasEnoughTargets(Shard shard, ImmutableArray<ulong> sourceIds)
    {
        var targets = context.GetMatchingWorkers(shard).EligibleWorkers;
        var needed = sourceIds.Length;
        for (var i = 0; needed > 0 && i < targets.Length; i++)
        {
            // The sample leaves room for the shard's own replicas, which cannot be targets. If it has too few targets,
            // the shard counts as unrepairable.
            var isBeyondSample = i >= shard.Replicas.Length + SampleSize;
            if (rejectionCount >= RejectionsBeforeSampling && isBeyondSample)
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
