using System.Collections.Immutable;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Plans the refills after a scrub. A refill replaces the whole store of one worker, the target, with the store of
/// another, the donor. So the donor needs a correct copy of every shard of the target, including shards that the scrub
/// left out.
/// </summary>
internal sealed class RefillPlan
{
    private const ulong NoDonorId = 0;

    private readonly ScrubOutcome report;
    private readonly Dictionary<(ulong ShardId, ulong WorkerId), CopyResult> results;
    private readonly HashSet<ulong> emptyShardIds;
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> wrongCopies = [];

    // The copies that may be right or wrong, because neither the vote nor the assumption decides.
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> tiedCopies = [];

    /// <summary>Creates the plan. A scrub cannot always tell which copy is right, so the caller assumes that.</summary>
    public RefillPlan(ScrubOutcome report, RefillAssumption assumption)
    {
        this.report = report;
        results = report.Copies.ToDictionary(copy => (copy.ShardId, copy.WorkerId));
        emptyShardIds = [.. report.EmptyShardIds];
        foreach (var dispute in report.Disputes)
        {
            var (wrongIds, tiedIds) = Judge(dispute, assumption);
            wrongCopies.UnionWith(wrongIds.Select(id => (dispute.ShardId, id)));
            tiedCopies.UnionWith(tiedIds.Select(id => (dispute.ShardId, id)));
        }
    }

    /// <summary>The workers that have a wrong copy, in order of id.</summary>
    public IEnumerable<ulong> TargetIds => wrongCopies.Select(copy => copy.WorkerId).Distinct().Order();

    /// <summary>Finds the workers that are targets under any assumption, without planning their refills.</summary>
    public static IEnumerable<ulong> FindPossibleTargetIds(ScrubOutcome report) => Enum.GetValues<RefillAssumption>()
        .SelectMany(assumption => report.Disputes.SelectMany(dispute => Judge(dispute, assumption).WrongIds).Order())
        .Distinct();

    /// <summary>Names the collections in which one of the targets has a wrong copy.</summary>
    public string DescribeDamagedCollections(IReadOnlySet<ulong> targetIds) => report.DescribeCollections(
        wrongCopies.Where(copy => targetIds.Contains(copy.WorkerId)).Select(copy => copy.ShardId));

    /// <summary>Chooses the donor for a target. The donor's id is 0 unless the refill is possible.</summary>
    public (RefillOutlook Outlook, ulong DonorId) FindDonor(ulong targetId)
    {
        var shards = report.ShardsByWorker.GetValueOrDefault(targetId, []);
        if (shards.IsEmpty)
        {
            // The driver could not be asked for the target's shards, or no longer lists any.
            return (RefillOutlook.NotCompared, NoDonorId);
        }

        var candidates = FindCandidates(shards, targetId);
        if (candidates.Count == 0)
        {
            return (RefillOutlook.NoDonor, NoDonorId);
        }

        // There are candidates, so another scrub is worth the effort if this one missed some replicas.
        candidates.RemoveAll(candidate => IsDeadSource(candidate.WorkerId, shards));
        if (candidates.Count == 0 || !shards.All(HaveAllVotersAnswered))
        {
            return (RefillOutlook.NotCompared, NoDonorId);
        }

        var untied = candidates.FindAll(candidate => !HasTiedCopy(candidate.WorkerId, shards));
        if (untied.Count == 0)
        {
            return (RefillOutlook.Tied, NoDonorId);
        }

        // Prefer the donor with the fewest copies that may lack vectors outside the sample.
        var bestFirst = untied
            .OrderBy(candidate => candidate.NotCompleteCopyCount)
            .ThenBy(candidate => candidate.WorkerId);
        return (RefillOutlook.Possible, bestFirst.First().WorkerId);
    }

    private static (IEnumerable<ulong> WrongIds, IEnumerable<ulong> TiedIds) Judge(
        Dispute dispute, RefillAssumption assumption) => assumption switch
        {
            // A tie over a vector's value matters only if the vector should still exist.
            RefillAssumption.MissedDeletes when dispute.IsExistenceUndecided => (dispute.HolderWorkerIds, []),
            RefillAssumption.TrustedCopies when dispute.HasTrustedSide => (dispute.DistrustedWorkerIds, []),
            RefillAssumption.TrustedCopies when dispute.IsExistenceUndecided =>
                ([], dispute.HolderWorkerIds.Concat(dispute.LackingWorkerIds)),
            _ => (dispute.LackingWorkerIds.Concat(dispute.OutvotedWorkerIds), dispute.TiedWorkerIds),
        };

    private List<Candidate> FindCandidates(ImmutableArray<ShardCopies> shards, ulong targetId)
    {
        var usableCopies = shards.SelectMany(shard => shard.Copies.Where(copy => MayDonate(shard, copy, targetId)));
        var candidates = new List<Candidate>();
        foreach (var workerCopies in usableCopies.GroupBy(copy => copy.WorkerId))
        {
            var coversEveryShard = workerCopies.Count() == shards.Length;
            if (coversEveryShard)
            {
                var notCompleteCopyCount = workerCopies.Count(copy => !IsComplete(copy));
                candidates.Add(new Candidate(WorkerId: workerCopies.Key, notCompleteCopyCount));
            }
        }

        return candidates;
    }

    private bool MayDonate(ShardCopies shard, CopyDescription copy, ulong targetId)
    {
        var isAnotherReplica = copy.WorkerId != targetId && !copy.SearchOnly;
        if (!isAnotherReplica)
        {
            return false;
        }

        if (wrongCopies.Contains((shard.ShardId, copy.WorkerId)))
        {
            return false;
        }

        if (copy.Reason == StatusWords.ReasonLacking)
        {
            // An earlier scrub marked the copy, and this sample may have missed the loss.
            return false;
        }

        if (FindResult(shard, copy) is { PoorIndex: true })
        {
            // A refill would copy the poor search index too.
            return false;
        }

        if (MayTargetHoldUnseenVectors(shard, targetId))
        {
            // The scrub could not compare those vectors, so only a complete copy can be trusted to have them.
            return IsComplete(copy);
        }

        return true;
    }

    // A scrub finds vectors by searching, so a full shard looks empty once its search indexes are lost.
    private bool MayTargetHoldUnseenVectors(ShardCopies shard, ulong targetId)
    {
        var isTargetComplete = shard.Copies.Any(copy => copy.WorkerId == targetId && IsComplete(copy));
        return isTargetComplete && emptyShardIds.Contains(shard.ShardId);
    }

    // The protocol calls a complete copy "proven".
    private static bool IsComplete(CopyDescription copy) => copy.Proven;

    private bool HaveAllVotersAnswered(ShardCopies shard)
    {
        if (emptyShardIds.Contains(shard.ShardId))
        {
            // A shard counts as empty only if all its copies answered. Their results may still have a Failure, because
            // there was no vector to compare.
            return true;
        }

        return shard.Copies.Where(ShardComparison.HasVote).All(copy => FindResult(shard, copy) is { Failure: null });
    }

    private static bool IsDeadSource(ulong workerId, ImmutableArray<ShardCopies> shards) =>
        shards.SelectMany(shard => shard.Copies).Any(copy => copy.WorkerId == workerId && copy.DispensableSource);

    private bool HasTiedCopy(ulong workerId, ImmutableArray<ShardCopies> shards) =>
        shards.Any(shard => tiedCopies.Contains((shard.ShardId, workerId)));

    // Returns null if the scrub left the copy out.
    private CopyResult? FindResult(ShardCopies shard, CopyDescription copy) =>
        results.GetValueOrDefault((shard.ShardId, copy.WorkerId));

    private sealed record Candidate(ulong WorkerId, int NotCompleteCopyCount);
}
