using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Holds a <see cref="ShardVote"/> on each sampled vector of a shard, and adds up the results for each replica. A
/// replica is identified by its position in the list of voters.
/// </summary>
/// <remarks>
/// The vote <em>blames</em> the replicas whose answers it shows to be wrong. Suppose that A and B outvote C:
/// <list type="bullet">
/// <item>If only C lacks the vector, it is <em>missing</em> on C.</item>
/// <item>If C holds another value, the vector is <em>stale</em> on C.</item>
/// <item>If only C holds the vector, it is stale on C too, and <em>seems deleted</em>. That is not certain, because A
/// and B may both have lost the insert.</item>
/// </list>
/// Replicas that disagree without being blamed are only <em>differing</em>.
/// </remarks>
internal sealed class SampleTally
{
    private readonly IReadOnlyList<Voter> voters;
    private readonly HashSet<string> existingIds = new(StringComparer.Ordinal);
    private readonly Dictionary<(int Other, int Holder), string> exampleIdByPair = [];
    private readonly Dictionary<(int Other, int Holder), int> lackedSampleCountByPair = [];

    /// <summary>Holds a vote on each vector that some replica returned.</summary>
    public SampleTally(IReadOnlyList<Voter> voters, IReadOnlyList<VectorReading> readings)
    {
        this.voters = voters;
        Findings = [.. voters.Select(_ => new CopyFindings())];
        var heldReadings = readings.Where(reading => reading.HolderPositions.Any());

        // Short ids go first, because the first id of a difference is kept, and the driver does not store long ids.
        foreach (var reading in heldReadings.OrderBy(reading => reading.Id.Length))
        {
            Add(reading);
        }
    }

    /// <summary>The findings for each replica.</summary>
    public ImmutableArray<CopyFindings> Findings { get; }

    /// <summary>
    /// The pairs in which <c>Holder</c> has a vector, and <c>Other</c> has none or another value, each with the
    /// shortest such id. A pair is listed whether or not the vote blames <c>Other</c>.
    /// </summary>
    public IReadOnlyDictionary<(int Other, int Holder), string> ExampleIdByPair => exampleIdByPair;

    /// <summary>
    /// How much of a holder's own sample another replica had, rounded down; null if that sample is empty. Only what
    /// makes a pair in <see cref="ExampleIdByPair"/> counts as lacking.
    /// </summary>
    public int? FindHeldPercent(int other, int holder)
    {
        var sampleCount = voters[holder].SampleIds.Count;
        var heldCount = sampleCount - lackedSampleCountByPair.GetValueOrDefault((other, holder));
        return sampleCount == 0 ? null : (int)(100L * heldCount / sampleCount);
    }

    /// <summary>Whether a sampled vector is known to exist: only blamed replicas, if any, lack it.</summary>
    public bool Exists(string id) => existingIds.Contains(id);

    private void Add(VectorReading reading)
    {
        var outcome = HoldVote(reading);
        var isHeldByAllUnblamed = outcome.Unblamed.All(reading.IsHeldBy);
        if (isHeldByAllUnblamed)
        {
            existingIds.Add(reading.Id);
        }

        foreach (var replica in outcome.Answering)
        {
            UpdateCounts(replica, reading, outcome);
            RecordFinding(replica, reading, outcome);
        }

        RecordPairs(reading, outcome);
    }

    private VoteOutcome HoldVote(VectorReading reading)
    {
        var vote = new ShardVote(voters, reading);
        var answering = Enumerable.Range(0, voters.Count)
            .Where(replica => reading.Answers[replica] != VectorReading.Unknown)
            .ToArray();
        var unblamed = Array.FindAll(answering, replica => !vote.Blames(voters[replica]));
        var seemsDeleted = !unblamed.Any(reading.IsHeldBy);
        return new VoteOutcome(answering, unblamed, seemsDeleted);
    }

    private void UpdateCounts(int replica, VectorReading reading, VoteOutcome outcome)
    {
        var findings = Findings[replica];
        var holdsVector = reading.IsHeldBy(replica);
        if (outcome.SeemsDeleted)
        {
            // A deleted vector is not part of the sample. It only counts against the replicas that still hold it.
            if (holdsVector)
            {
                findings.DeletedButHeld++;
            }

            return;
        }

        findings.Sampled++;
        if (holdsVector && !outcome.Blames(replica))
        {
            findings.Correct++;
        }
    }

    private void RecordFinding(int replica, VectorReading reading, VoteOutcome outcome)
    {
        var findings = Findings[replica];
        if (outcome.Blames(replica))
        {
            var wrongIds = reading.IsHeldBy(replica) ? findings.Stale : findings.Missing;
            wrongIds.Add(reading.Id);
        }
        else if (outcome.Unblamed.Any(other => reading.Answers[other] != reading.Answers[replica]))
        {
            findings.Differing.Add(reading.Id);
        }
        else
        {
            return;
        }

        if (reading.IsHeldBy(replica))
        {
            findings.AtRisk.Add(reading.Id);
        }
    }

    private void RecordPairs(VectorReading reading, VoteOutcome outcome)
    {
        if (outcome.SeemsDeleted)
        {
            // Every holder is blamed. But the holders are right after all if the others have lost the insert.
            var blamedHolders = outcome.Answering.Where(reading.IsHeldBy);
            RecordPairsThatDiffer(reading, blamedHolders, others: outcome.Answering.Except(blamedHolders));
        }
        else
        {
            // A blamed holder's value is wrong, so it does no harm to be without that value.
            var trustedHolders = outcome.Unblamed.Where(reading.IsHeldBy);
            RecordPairsThatDiffer(reading, trustedHolders, others: outcome.Answering);
        }
    }

    private void RecordPairsThatDiffer(VectorReading reading, IEnumerable<int> holders, IEnumerable<int> others)
    {
        foreach (var other in others)
        {
            foreach (var holder in holders)
            {
                if (reading.Answers[holder] != reading.Answers[other])
                {
                    RecordPair((other, holder), reading.Id);
                }
            }
        }
    }

    private void RecordPair((int Other, int Holder) pair, string id)
    {
        exampleIdByPair.TryAdd(pair, id);
        if (voters[pair.Holder].SampleIds.Contains(id))
        {
            lackedSampleCountByPair[pair] = lackedSampleCountByPair.GetValueOrDefault(pair) + 1;
        }
    }

    private readonly record struct VoteOutcome(int[] Answering, int[] Unblamed, bool SeemsDeleted)
    {
        public bool Blames(int answeringReplica) => !Unblamed.Contains(answeringReplica);
    }
}
