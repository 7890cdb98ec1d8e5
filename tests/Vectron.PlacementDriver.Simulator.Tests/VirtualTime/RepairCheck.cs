using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Fails a run in which a scrub or a confirmation does harm. Each id is judged by its latest value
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

    private void FailUnlessExempt(ShardCopies shard, ShardTruth truth, IEnumerable<ulong> keys, string harm)
    {
        foreach (var key in keys)
        {
            if (IsOutvotedBySharedLoss(shard, truth, key))
            {
                run.Exemptions.Add(Exemption.OutvotedBySharedLoss);
                continue;
            }

            if (!IsOutvotedByUnknownClone(shard, truth, key))
            {
                run.FailVote($"{harm}. {truth.Describe(shard, key)}");
                return;
            }

            run.Exemptions.Add(Exemption.OutvotedByUnknownClone);
        }
    }

    private bool IsOutvotedBySharedLoss(ShardCopies shard, ShardTruth truth, ulong key) =>
        run.Cluster.Groups.WasDamaged(shard.ShardId)
        && new WrongCopyCheck(run, shard).ReadableCopies.Count(copy => !truth.IsRight(copy.WorkerId, key)) > 1;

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
