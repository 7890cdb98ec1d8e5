using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>
/// Explains why a shard is on its current workers, why it is not on another worker, and what it is waiting for. All
/// methods are pure functions of a snapshot.
/// </summary>
public static class ShardExplainer
{
    /// <summary>Explains a shard.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="candidate">
    /// An optional worker of that state. If given, the result also explains why the shard is or is not on that worker.
    /// </param>
    /// <param name="cancellationToken">Stops the planning that finds the shard's next move.</param>
    public static ShardExplanation Explain(
        PlacementSnapshot snapshot,
        Shard shard,
        Worker? candidate = null,
        CancellationToken cancellationToken = default)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(DescribeShard(snapshot, shard));
        if (snapshot.FindCollection(shard.Collection)?.Placement.Pool is { } pool)
        {
            sentences.Add($"Its replicas go only to workers of pool '{pool}'.");
        }

        if (!shard.PlacementReason.IsEmpty)
        {
            sentences.Add($"Initial placement: {shard.PlacementReason}.");
        }

        sentences.AddRange(shard.Hosts.Select(id => ShardHostDescriber.Describe(snapshot, shard, id)));
        ulong[] formerMembers = [.. shard.FormerHosts.Where(host => host.WasMember).Select(host => host.WorkerId)];
        if (formerMembers.Length > 0)
        {
            var canAllReturn = formerMembers.Select(snapshot.FindWorker).OfType<Worker>()
                .All(worker => !ReturnRule.IsBarred(snapshot, shard, worker));
            var limit = canAllReturn ? "" : " " + Wording.ToSentence(ReplicaAdvice.ReturnNeedsRejoin);
            sentences.Add($"It used to be on {Wording.FormatWorkers(formerMembers)}.{limit}");
        }

        var everPlacedByHand = shard.PlacedByHand ?? [];
        var placedByHand = everPlacedByHand.Where(shard.Replicas.Contains).ToArray();
        if (placedByHand.Length > 0)
        {
            var workers = Wording.FormatWorkers(placedByHand);
            sentences.Add($"An operator placed it on {workers}, so balancing leaves it there.");
        }

        sentences.AddRange(ShardLoadDescriber.Describe(snapshot, shard));
        AdviceText[] outlook = [.. ShardOutlook.Describe(snapshot, shard, cancellationToken)];
        sentences.AddRange(outlook.Select(sentence => sentence.Text));
        ImmutableArray<Decision> decisions = [];
        if (candidate is not null)
        {
            var explanation = ShardCandidateExplainer.Explain(snapshot, shard, candidate);
            sentences.Add(explanation.Summary);
            decisions = explanation.Decisions;
        }

        return new ShardExplanation(shard.Id, snapshot.Revision, sentences.ToImmutable(), decisions)
        {
            OperatorObstacle = OperatorObstacle.Find(snapshot, shard),
            Commands = AdviceText.Join(" ", outlook).AsTemplate().OtherCommands,
        };
    }

    private static string DescribeShard(PlacementSnapshot snapshot, Shard shard)
    {
        var name = InvariantText.Of($"Shard {shard.Id} of collection {QuotedText.Whole(shard.Collection)}");
        var workers = Wording.FormatWorkers(shard.Replicas);
        var redundancy = ShardTally.Of(snapshot, shard).Describe();
        var leader = DescribeLeader(snapshot, shard);
        return InvariantText.Of($"{name} is at epoch {shard.Epoch} on {workers}, {redundancy}; {leader}.");
    }

    private static string DescribeLeader(PlacementSnapshot snapshot, Shard shard)
    {
        if (shard.LeaderId == 0)
        {
            return "no leader was reported yet";
        }

        return snapshot.HasLeader(shard)
            ? InvariantText.Of($"worker {shard.LeaderId} leads it")
            : InvariantText.Of($"no leader is known since worker {shard.LeaderId} led it");
    }
}
