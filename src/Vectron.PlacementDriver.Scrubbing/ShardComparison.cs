using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Makes the decisions of a shard's scrub: which copies vote, which ids are read, and what the readings mean. It calls
/// no worker, so the simulator's scenarios use it too.
/// </summary>
/// <param name="shard">The shard.</param>
/// <param name="checks">A check for each of the shard's copies, in their order.</param>
internal sealed class ShardComparison(ShardCopies shard, IReadOnlyList<CopyCheck> checks)
{
    /// <summary>The copies that vote. A <see cref="VectorReading"/> has their answers in this order.</summary>
    public IReadOnlyList<CopyCheck> Voters { get; } = [.. checks.Where(check => HasVote(check.Copy))];

    /// <summary>Whether a copy takes part in the vote.</summary>
    /// <remarks>If a move's dead source counted, the two other old replicas could never outvote the new one.</remarks>
    public static bool HasVote(CopyDescription copy) => copy is { SearchOnly: false, DispensableSource: false };

    /// <summary>Returns the ids in which earlier scrubs found the copies to differ, and the new sample.</summary>
    public IEnumerable<string> GetIdsToRead(IEnumerable<string> sample) =>
        shard.MissingVectorIds.Union(sample, StringComparer.Ordinal);

    /// <summary>Holds a vote on each reading, and gives each voter its findings.</summary>
    public SampleTally Vote(IEnumerable<VectorReading> readings)
    {
        VectorReading[] validReadings = [.. readings.Select(WithoutFailedVoters)];
        var voters = Voters.Select((check, position) => new Voter(position, check.Copy, validReadings, check.FoundIds));
        var tally = new SampleTally([.. voters], validReadings);
        foreach (var (position, check) in Voters.Index())
        {
            check.Findings = tally.Findings[position];
        }

        return tally;
    }

    /// <summary>Creates the outcome from the vote, and from what the checks have learned since.</summary>
    public ShardOutcome CreateOutcome(SampleTally tally)
    {
        var differences = tally.ExampleIdByPair.Keys.Select(pair => CreateDifference(tally, pair.Other, pair.Holder));
        return new ShardOutcome(shard, [.. checks.Select(check => check.ToResult())], [.. differences]);
    }

    // The tally names replicas by their positions, and the outcome names them by their workers.
    private CopyDifference CreateDifference(SampleTally tally, int other, int holder)
    {
        var difference = new CopyDifference
        {
            WorkerId = Voters[other].Copy.WorkerId,
            HolderId = Voters[holder].Copy.WorkerId,
            VectorId = tally.ExampleIdByPair[(other, holder)],
        };
        if (tally.FindHeldPercent(other, holder) is { } heldPercent)
        {
            difference.HeldPercent = heldPercent;
        }

        return difference;
    }

    // A replica that failed halfway was compared with only a part of the sample, so none of its answers count.
    private VectorReading WithoutFailedVoters(VectorReading reading)
    {
        var answers = reading.Answers;
        for (var position = 0; position < Voters.Count; position++)
        {
            if (Voters[position].Failure is not null)
            {
                answers = answers.SetItem(position, VectorReading.Unknown);
            }
        }

        return reading with { Answers = answers };
    }
}
