namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Replaces <see cref="ShardVote"/> with nodes that do not name newcomers. Any copy with evidence may then be one, so
/// only the others vote. A vector exists if at least half of them hold it.
/// </summary>
internal static class LegacyVote
{
    private const int VotersAgainstStaleCopy = 2;

    /// <inheritdoc cref="ShardVote.Blames"/>
    public static bool Blames(IReadOnlyList<Voter> replicas, VectorReading reading, Voter copy)
    {
        var voters = replicas.Where(replica => replica is { IsProven: true, IsEmpty: false }).ToList();
        var exists = voters.Count > 0 && 2 * voters.Count(voter => reading.IsHeldBy(voter.Position)) >= voters.Count;
        if (!reading.IsHeldBy(copy.Position))
        {
            return exists;
        }

        voters.RemoveAll(voter => exists && reading[voter] == VectorReading.Absent);
        return voters.GroupBy(voter => reading[voter])
            .Where(group => group.Key != VectorReading.Unknown && group.Key != reading[copy])
            .Any(group => 2 * group.Count() > voters.Count
                && group.Count(voter => voter.HoldsSampleOf(copy)) >= VotersAgainstStaleCopy);
    }
}
