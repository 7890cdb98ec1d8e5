using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Decides which replicas are to blame for the differences in a shard's sample. Replicas are known by their position.</summary>
/// <remarks>
/// If only some replicas hold a vector, either the others missed a write, or the holders missed a delete. So the replicas vote.
/// <list type="bullet">
/// <item>A replica votes unless the driver has evidence against it, or it holds none of the sample. One that does not answer keeps
/// its vote, which leaves close votes undecided.</item>
/// <item>A vector exists if at least half of the voters hold it. Every replica without it is <em>lacking</em>.</item>
/// <item>A replica is <em>stale</em> only if two voters of a majority against it hold most of what its own searches found. Otherwise
/// two nearly empty replicas could condemn the full one.</item>
/// </list>
/// </remarks>
internal sealed class ShardVote
{
    private const int VotersAgainstStaleCopy = 2;

    private readonly int[] voters;
    private readonly bool[] isKnownEmpty;
    private readonly bool[][] holdsSampleOf;
    private readonly HashSet<string> existingIds = new(StringComparer.Ordinal);
    private readonly Dictionary<(int Replica, int Holder), string> differences = [];

    /// <summary>Counts the votes.</summary>
    /// <param name="replicas">The replicas, in the order of each reading's versions.</param>
    /// <param name="readings">The sample.</param>
    public ShardVote(IReadOnlyList<Participant> replicas, IReadOnlyList<VectorReading> readings)
    {
        var positions = Enumerable.Range(0, replicas.Count).ToArray();
        var isEmpty = Array.ConvertAll(positions, i => readings.All(reading => reading.Versions[i] == VectorReading.Absent));
        voters = Array.FindAll(positions, i => replicas[i].MayVote && !isEmpty[i]);
        isKnownEmpty = Array.ConvertAll(positions, i => isEmpty[i] && !replicas[i].MayVote);
        holdsSampleOf = Array.ConvertAll(positions, i =>
        {
            var ownSample = readings.Where(reading => reading.IsHeldBy(i) && replicas[i].FoundIds.Contains(reading.Id)).ToArray();
            return Array.ConvertAll(positions, holder => 2 * ownSample.Count(reading => reading.IsHeldBy(holder)) > ownSample.Length);
        });
        Findings = [.. positions.Select(_ => new CopyFindings())];
        foreach (var reading in readings.Where(reading => reading.Versions.Any(version => version > VectorReading.Absent)))
        {
            Judge(reading, Array.FindAll(positions, i => reading.Versions[i] != VectorReading.Unknown));
        }
    }

    /// <summary>The findings for each replica.</summary>
    public ImmutableArray<CopyFindings> Findings { get; }

    /// <summary>
    /// Which replica lacks a vector or a value that another one holds, with the shortest such id. Stale values do not
    /// count. A vector that only stale replicas hold does, because the others may have lost it together.
    /// </summary>
    public IReadOnlyDictionary<(int Replica, int Holder), string> Differences => differences;

    /// <summary>Whether a sampled vector is known to exist.</summary>
    public bool Exists(string id) => existingIds.Contains(id);

    private void Judge(VectorReading reading, int[] answering)
    {
        var versions = reading.Versions;
        var exists = reading.IsUnanimous || (voters.Length > 0 && 2 * voters.Count(reading.IsHeldBy) >= voters.Length);
        var majority = FindMajority(reading, exists);
        var stale = Array.FindAll(answering, i =>
            reading.IsHeldBy(i) && !majority.Contains(i) && majority.Count(voter => versions[voter] != versions[i] && holdsSampleOf[i][voter]) >= VotersAgainstStaleCopy);
        var lacking = Array.FindAll(answering, i => exists && !reading.IsHeldBy(i));
        var unblamed = answering.Except(stale).Except(lacking).ToArray();
        var isDeleted = !unblamed.Any(reading.IsHeldBy);
        if (exists)
        {
            existingIds.Add(reading.Id);
        }

        foreach (var i in answering)
        {
            var findings = Findings[i];
            findings.Sampled += isDeleted ? 0 : 1;
            findings.Held += reading.IsHeldBy(i) && !stale.Contains(i) ? 1 : 0;
            findings.Undeleted += isDeleted && reading.IsHeldBy(i) ? 1 : 0;
            var list = stale.Contains(i) ? findings.Stale
                : lacking.Contains(i) ? findings.Missing
                : unblamed.Any(other => versions[other] != versions[i] && !isKnownEmpty[other]) ? findings.Differing
                : null;
            list?.Add(reading.Id);
            foreach (var holder in (isDeleted && !reading.IsHeldBy(i) ? stale : unblamed).Where(holder => reading.IsHeldBy(holder) && versions[holder] != versions[i]))
            {
                differences[(i, holder)] = differences.GetValueOrDefault((i, holder)) is { } known && known.Length <= reading.Id.Length ? known : reading.Id;
            }
        }
    }

    // The voters that agree on the vector's value or on its deletion, if no other voters can outnumber them; otherwise none.
    private int[] FindMajority(VectorReading reading, bool exists)
    {
        var electorate = Array.FindAll(voters, i => !exists || reading.Versions[i] != VectorReading.Absent);
        return electorate.GroupBy(i => reading.Versions[i])
            .FirstOrDefault(group => group.Key != VectorReading.Unknown && 2 * group.Count() > electorate.Length)?.ToArray() ?? [];
    }

    /// <summary>A replica in a vote.</summary>
    /// <param name="MayVote">Whether the driver has no evidence against it.</param>
    /// <param name="FoundIds">The ids that its own searches returned.</param>
    internal readonly record struct Participant(bool MayVote, IReadOnlySet<string> FoundIds);
}
