using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Fails a run in which a scrub, a confirmation or an advised refill does harm. Each id is judged by its latest value
/// or deletion. The exemptions are the cases under "Where the vote fails" in <c>docs/operate/scrub.md</c>.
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
            FailUnlessExempt(outcome.Shard, truth, keys, $"a right copy is marked: {copy.Describe()}");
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

                FailUnlessExempt(shard, truth, keys, harm);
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
            FailUnlessExempt(shard, truth, keys, harm);
            isHarmless &= keys.Length == 0;
        }

        return isHarmless;
    }

    /// <summary>Checks that a likely donor takes no right value from its target, unless it may be right.</summary>
    public void CheckLikelyDonor(ulong targetId, ulong donorId, IEnumerable<ShardCopies> shardsOfTarget)
    {
        foreach (var shard in shardsOfTarget)
        {
            var seemsComplete = shard.Copies.Any(copy => copy.WorkerId == donorId && copy.Proven);
            if (!seemsComplete || new WrongCopyCheck(run, shard).IsProvablyWrong(donorId))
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

    private void FailUnlessExempt(ShardCopies shard, ShardTruth truth, IEnumerable<ulong> keys, string harm)
    {
        foreach (var key in keys)
        {
            if (!IsOutvotedByUnknownClone(shard, truth, key))
            {
                run.Fail($"{harm}. {truth.Describe(shard, key)}");
                return;
            }

            run.Exemptions.Add(Exemption.OutvotedByUnknownClone);
        }
    }

    // A write reaches a majority. So the wrong copies are one only if some of them repeat another copy's loss.
    private bool IsOutvotedByUnknownClone(ShardCopies shard, ShardTruth truth, ulong key)
    {
        var readableCopies = new WrongCopyCheck(run, shard).ReadableCopies;
        CopyDescription[] wrongCopies = [.. readableCopies.Where(copy => !truth.IsRight(copy.WorkerId, key))];
        return wrongCopies.Count(SeemsIndependent) > 1
            && wrongCopies.Any(copy => SeemsIndependent(copy) && IsClone(copy));

        bool IsClone(CopyDescription copy) => run.Cluster.Groups.HasInheritedLoss(shard.ShardId, copy.WorkerId, key);

        // The driver can tell that a newcomer may repeat its sender, and a copy with evidence another's absence.
        bool SeemsIndependent(CopyDescription copy) =>
            !(copy.Newcomer && copy.FullSnapshots) && (copy.Proven || truth.FindValue(copy.WorkerId, key) is not null);
    }
}
