using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Fails a run in which a scrub leaves a wrong copy unmarked, although a majority of the shard's members has the write
/// that it missed. This class judges by the truth, and does not ask the vote.
/// </summary>
/// <param name="run">The run.</param>
/// <param name="shard">The shard as the driver described it before the scrub.</param>
internal sealed class WrongCopyCheck(VirtualScenario run, ShardCopies shard)
{
    private readonly ShardTruth truth = run.GetTruth(shard.ShardId);
    private readonly CopyDescription[] voters = [.. shard.Copies.Where(ShardComparison.HasVote)];
    private readonly Dictionary<(ulong, ulong), bool> holdsMostByPair = [];

    /// <summary>The voters that a scrub can read.</summary>
    public IEnumerable<CopyDescription> ReadableCopies =>
        voters.Where(copy => copy.Obstacle.Length == 0 && run.Cluster.Groups.CanServe(shard.ShardId, copy.WorkerId));

    /// <summary>Checks the driver's marks after the scrub, and notes the losses that the scrub has seen.</summary>
    public void CheckMarks()
    {
        var state = run.Driver.Current;
        foreach (var workerId in ReadableCopies.Select(copy => copy.WorkerId))
        {
            ulong[] seenKeys = [.. truth.FindWrongKeys(workerId).Where(key => FindRightCopies(key).Length > 0)];
            run.SeenLosses.UnionWith(seenKeys.Select(key => truth.GetLoss(workerId, key)));
            if (seenKeys.Any(key => HasRightMajority(key) && FindDoubt(key, workerId) is null))
            {
                run.OutvotedCopies.Add((shard.ShardId, workerId));
            }

            if (!state.GetReplica(state.Shards[shard.ShardId], workerId).IsMarked)
            {
                CheckUnmarked(workerId, seenKeys.Where(HasRightMajority));
            }
        }
    }

    private void CheckUnmarked(ulong workerId, IEnumerable<ulong> keys)
    {
        foreach (var key in keys)
        {
            if ((FindDoubt(key, workerId) ?? FindReasonToSpare(key, workerId)) is not { } exemption)
            {
                run.FailVote($"the wrong copy of shard {shard.ShardId} on worker {workerId} is not marked. "
                    + truth.Describe(shard, key));
                return;
            }

            run.Exemptions.Add(exemption);
        }
    }

    private bool HasRightMajority(ulong key) => IsMajority(FindRightCopies(key).Length);

    // Says why a scrub cannot rely on the right majority; null if it can.
    private Exemption? FindDoubt(ulong key, ulong wrongId)
    {
        var witnesses = FindRightCopies(key);
        if (!truth.Exists(key))
        {
            witnesses = Array.FindAll(witnesses, copy => copy.Proven && HoldsMostOf(wrongId, copy.WorkerId));
            return IsMajority(witnesses.Length) ? null : Exemption.UnmarkedMissedDelete;
        }

        // A newcomer with full snapshots adds nothing to another copy that has them, which may have filled it.
        var independentCount = witnesses.Count(copy => !(copy.Newcomer && copy.FullSnapshots));
        var areAllSendersNewcomers = witnesses.Any(copy => copy.FullSnapshots)
            && witnesses.Where(copy => copy.FullSnapshots).All(copy => copy.Newcomer);
        var witnessCount = independentCount + (areAllSendersNewcomers ? 1 : 0);
        return IsMajority(witnessCount) ? null : Exemption.UnmarkedBesidePossibleClone;
    }

    private Exemption? FindReasonToSpare(ulong key, ulong wrongId)
    {
        var hasOldValue = truth.FindValue(wrongId, key) is not null;
        var isFullest = !FindRightCopies(key).Any(copy => HoldsMostOf(wrongId, copy.WorkerId));
        return hasOldValue && isFullest ? Exemption.UnmarkedFullestCopy : null;
    }

    private CopyDescription[] FindRightCopies(ulong key) =>
        [.. ReadableCopies.Where(copy => truth.IsRight(copy.WorkerId, key))];

    // A move's target is an additional voter until the move removes its source.
    private bool IsMajority(int count)
    {
        var memberCount = voters.Any(copy => copy.Newcomer) ? voters.Length - 1 : voters.Length;
        return count > 1 && 2 * count > memberCount;
    }

    private bool HoldsMostOf(ulong workerId, ulong holderId)
    {
        if (!holdsMostByPair.TryGetValue((workerId, holderId), out var holdsMost))
        {
            ulong[] keys = [.. truth.GetKeys(workerId)];
            holdsMost = 2 * keys.Count(key => truth.FindValue(holderId, key) is not null) > keys.Length;
            holdsMostByPair[(workerId, holderId)] = holdsMost;
        }

        return holdsMost;
    }
}
