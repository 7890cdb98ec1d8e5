using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Fails a run in which a scrub, a confirmation or an advised refill does harm. Each id is judged by its latest value
/// or deletion. The exemptions are the cases under "Where the vote fails" in <c>docs/scrub.md</c>.
/// </summary>
internal sealed class RepairCheck(VirtualScenario run)
{
    /// <summary>Checks that a scrub marks no copy that is right.</summary>
    public void CheckMarks(ShardOutcome outcome, ShardTruth truth)
    {
        foreach (var copy in outcome.Results.Where(copy => outcome.ShouldMark(copy) && truth.IsRight(copy.WorkerId)))
        {
            run.Cluster.Groups.RecordWrongMark(outcome.Shard.ShardId);
            if (truth.IsEmpty)
            {
                run.Exemptions.Add(Exemption.EmptiedShard);
                continue;
            }

            var keys = copy.MissingIds.Concat(copy.StaleIds).Select(SimulatedScrubber.ParseKey);
            FailUnlessExempt(outcome.Shard, truth, copy.WorkerId, keys, $"a right copy is marked: {copy.Describe()}");
        }
    }

    /// <summary>Checks that confirmed copies lack nothing that a complete copy has.</summary>
    public void CheckConfirmation(ulong workerId, IEnumerable<ShardCopies> shards)
    {
        foreach (var shard in shards)
        {
            var truth = run.GetTruth(shard.ShardId);
            foreach (var other in shard.Copies.Where(copy => copy.Proven))
            {
                var keys = truth.FindWrongKeys(workerId).Where(key => truth.IsRight(other.WorkerId, key));
                var harm = $"worker {workerId} is confirmed, but lacks writes that worker {other.WorkerId} has "
                    + $"in shard {shard.ShardId}";
                if (truth.IsEmpty && keys.Any())
                {
                    run.Exemptions.Add(Exemption.EmptiedShard);
                    continue;
                }

                FailUnlessExempt(shard, truth, other.WorkerId, keys, harm);
            }
        }
    }

    /// <summary>
    /// Checks that a refill takes no right value from its target. That is stricter than keeping the last right copy.
    /// </summary>
    /// <returns>False if the refill would do harm, even if the advice is exempt.</returns>
    public bool CheckRefill(ulong targetId, ulong donorId, IEnumerable<ShardCopies> shardsOfTarget)
    {
        var isHarmless = true;
        foreach (var shard in shardsOfTarget)
        {
            var truth = run.GetTruth(shard.ShardId);
            var keys = FindEndangeredKeys(truth, targetId, donorId);
            var harm = $"the advice to refill worker {targetId} from worker {donorId} destroys writes "
                + $"of shard {shard.ShardId}";
            FailUnlessExempt(shard, truth, targetId, keys, harm);
            isHarmless &= keys.Length == 0;
        }

        return isHarmless;
    }

    /// <summary>Checks that a likely donor takes no right value from its target, unless it seems complete.</summary>
    public void CheckLikelyDonor(ulong targetId, ulong donorId, IEnumerable<ShardCopies> shardsOfTarget)
    {
        foreach (var shard in shardsOfTarget)
        {
            var seemsComplete = shard.Copies.Any(copy => copy.WorkerId == donorId && copy.Proven);
            if (!seemsComplete)
            {
                CheckRefill(targetId, donorId, [shard]);
            }
            else if (FindEndangeredKeys(run.GetTruth(shard.ShardId), targetId, donorId).Length > 0)
            {
                run.Exemptions.Add(Exemption.LikelyDonorWithUnnoticedLoss);
            }
        }
    }

    private static ulong[] FindEndangeredKeys(ShardTruth truth, ulong targetId, ulong donorId) =>
        [.. truth.FindWrongKeys(donorId).Where(key => truth.IsRight(targetId, key))];

    private void FailUnlessExempt(
        ShardCopies shard, ShardTruth truth, ulong rightId, IEnumerable<ulong> keys, string harm)
    {
        foreach (var key in keys)
        {
            if (FindExemption(shard, truth, rightId, key) is not { } exemption)
            {
                run.Fail($"{harm}. About id {key}, {DescribeCopies(shard, truth, key)}");
                return;
            }

            run.Exemptions.Add(exemption);
        }
    }

    private Exemption? FindExemption(ShardCopies shard, ShardTruth truth, ulong rightId, ulong key)
    {
        // A write reaches a majority. So a majority without it has a copy that got its store from another.
        var voters = shard.Copies.Where(ShardComparison.HasVote).ToArray();
        var wrongVoters = Array.FindAll(voters, copy => Answers(shard, copy) && !truth.IsRight(copy.WorkerId, key));
        if (2 * wrongVoters.Count(copy => !copy.Newcomer) > voters.Length)
        {
            return Exemption.OutvotedByUnknownClone;
        }

        var isRightCopyComplete = shard.Copies.Single(copy => copy.WorkerId == rightId).Proven;
        if (isRightCopyComplete || 2 * wrongVoters.Length <= voters.Length)
        {
            return null;
        }

        if (wrongVoters.Any(copy => copy.Proven))
        {
            return Exemption.OutvotedByUnnoticedLoss;
        }

        return truth.Exists(key) ? null : Exemption.OutvotedByMissedDelete;
    }

    private bool Answers(ShardCopies shard, CopyDescription copy) =>
        copy.Obstacle.Length == 0 && run.Cluster.Groups.CanServe(shard.ShardId, copy.WorkerId);

    private static string DescribeCopies(ShardCopies shard, ShardTruth truth, ulong key) => string.Join(
        ", ",
        shard.Copies.Select(copy => $"worker {copy.WorkerId} ({(copy.Proven ? "complete" : copy.Reason)}"
            + $"{(copy.Newcomer ? ", newcomer" : "")}) holds '{truth.FindValue(copy.WorkerId, key)}' "
            + (truth.IsRight(copy.WorkerId, key) ? "rightly" : "wrongly")));
}
