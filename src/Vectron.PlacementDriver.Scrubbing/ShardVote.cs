namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Decides which replicas are wrong about one vector.</summary>
/// <remarks>
/// A replica's answer is either the value that it holds, or that the vector is absent. The last write or delete reached
/// a majority of the members that the shard had at the time. So an answer is wrong if a majority would have missed it.
/// A <i>witness</i> against an answer is a replica whose own answer shows that one of those members missed it.
/// </remarks>
/// <param name="voters">All replicas, also those that are lost or did not answer.</param>
/// <param name="reading">Their answers. At least one holds the vector.</param>
internal sealed class ShardVote(IReadOnlyList<Voter> voters, VectorReading reading)
{
    /// <summary>Whether a replica that answered is wrong: stale if it holds the vector, otherwise lacking.</summary>
    public bool Blames(Voter accused) => HoldsVector(accused) ? IsStale(accused) : IsLacking(accused);

    /// <summary>Whether a replica's answer cannot be the last write. The vote may still spare that replica.</summary>
    public bool IsOutvoted(Voter accused)
    {
        // With three different values, a majority is against every answer. Missed writes alone cannot explain that, so
        // no replica is outvoted then.
        return HasMajorityAgainst(accused) && !voters.Where(HasAnswered).All(HasMajorityAgainst);
    }

    // If A has 1,000 vectors, and B and C have only 5 of them, then A is the best copy even if it has one old value.
    private bool IsStale(Voter accused) =>
        IsOutvoted(accused) && FindOpponents(accused).Any(accused.IsSampleMostlyHeldBy);

    private bool IsLacking(Voter accused)
    {
        if (IsOutvoted(accused))
        {
            return true;
        }

        // No majority is needed against an empty replica. One holder that is not stale is enough.
        return accused.IsEmpty && voters.Where(HoldsVector).Any(holder => !IsStale(holder));
    }

    private bool HasMajorityAgainst(Voter accused)
    {
        var opponents = FindOpponents(accused).ToList();
        var witnessCount = opponents.Count(opponent => !opponents.Exists(sender => MayRepeat(opponent, sender)));

        // A move adds its target before it removes its source, so three of four voters may be the shard's members.
        var memberCount = voters.Any(voter => voter.IsNewcomer) ? voters.Count - 1 : voters.Count;
        return witnessCount > 1 && 2 * witnessCount > memberCount;
    }

    private IEnumerable<Voter> FindOpponents(Voter accused) => voters.Where(voter => Opposes(voter, accused));

    private bool Opposes(Voter voter, Voter accused)
    {
        if (!HasAnswered(voter) || reading[voter] == reading[accused])
        {
            return false;
        }

        // A holder votes even if it is not credible. Over time, fewer and fewer replicas count as credible, and the
        // last of them must not decide every vote alone.
        if (HoldsVector(voter))
        {
            return true;
        }

        // A replica that is not credible may have joined after the write, or was filled from one that lost it. And a
        // replica that lacks most of the accused's vectors has probably lost its store.
        return voter.IsCredible && accused.IsSampleMostlyHeldBy(voter);
    }

    // A snapshot brings vectors only if both workers have full snapshots. Of equal newcomers, the first one counts.
    private bool MayRepeat(Voter voter, Voter sender)
    {
        var mayBeFilledBySender = voter.IsNewcomer && voter.HasFullSnapshots && sender.HasFullSnapshots;
        var isSenderFirst = !sender.IsNewcomer || sender.Position < voter.Position;
        return mayBeFilledBySender && isSenderFirst && reading[voter] == reading[sender];
    }

    private bool HasAnswered(Voter voter) => reading[voter] != VectorReading.Unknown;

    private bool HoldsVector(Voter voter) => reading.IsHeldBy(voter.Position);
}
