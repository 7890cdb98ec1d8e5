using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>How the replicas of a shard disagree about a vector, and what the vote leaves to the operator.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="VectorId">The vector.</param>
/// <param name="HolderIds">The workers that hold it, with any value.</param>
/// <param name="LackingIds">The workers that answered that they do not hold it.</param>
/// <param name="OutvotedIds">The holders whose value lost the vote.</param>
/// <param name="TiedIds">The other holders, if their values still differ.</param>
/// <param name="MayBeDeleted">Whether a missed delete explains the answers as well as a lost insert does.</param>
internal sealed record Dispute(
    ulong ShardId,
    string VectorId,
    ImmutableArray<ulong> HolderIds,
    ImmutableArray<ulong> LackingIds,
    ImmutableArray<ulong> OutvotedIds,
    ImmutableArray<ulong> TiedIds,
    bool MayBeDeleted)
{
    /// <summary>Whether the workers that lack the vector are blamed only because their copies are empty.</summary>
    public bool MayBeEmptied => !MayBeDeleted && LackingIds.Length >= HolderIds.Length;

    /// <summary>Describes a reading that is not unanimous. The workers are in the order of the voters.</summary>
    public static Dispute Of(
        ulong shardId, IReadOnlyList<ulong> workerIds, IReadOnlyList<Voter> voters, VectorReading reading)
    {
        var vote = new ShardVote(voters, reading);
        var holders = voters.Where(voter => reading.IsHeldBy(voter.Position)).ToList();
        var lacking = voters.Where(voter => reading[voter] == VectorReading.Absent).ToList();
        var mayBeDeleted = !lacking.TrueForAll(vote.Blames);

        // A holder that lost to absences may still have the right value.
        var outvoted = mayBeDeleted ? [] : holders.FindAll(vote.Blames);
        var remaining = holders.Except(outvoted).ToList();
        var tied = remaining.DistinctBy(voter => reading[voter]).Count() > 1 ? remaining : [];
        return new(shardId, reading.Id, GetIds(holders), GetIds(lacking), GetIds(outvoted), GetIds(tied), mayBeDeleted);

        ImmutableArray<ulong> GetIds(List<Voter> group) =>
            [.. group.Select(voter => workerIds[voter.Position]).Order()];
    }
}
