using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Describes how the replicas of a shard disagree about one vector, and what <see cref="ShardVote"/> could not decide.
/// The vote <em>blames</em> a replica if it finds that replica's answer wrong.
/// </summary>
/// <param name="ShardId">The shard.</param>
/// <param name="VectorId">The vector.</param>
/// <param name="HolderIds">The workers that hold it, with any value.</param>
/// <param name="LackingIds">The workers that answered that they do not hold it.</param>
/// <param name="OutvotedIds">The holders whose value lost the vote.</param>
/// <param name="TiedIds">The holders that were not outvoted, if their values differ; otherwise empty.</param>
/// <param name="IsExistenceUndecided">
/// Whether the vote leaves open if the vector should exist. Example: of two well-filled copies, only one holds the
/// vector. The holder may have missed a delete, or the other copy an insert, so the vote blames neither.
/// </param>
/// <param name="MayShardBeEmptied">
/// Whether the lacking copies are blamed only for being empty. Example: worker 1 holds the vector, and the copies on
/// workers 2 and 3 are empty. The vote blames 2 and 3, but they are right if all vectors of the shard were deleted.
/// </param>
internal sealed record Dispute(
    ulong ShardId,
    string VectorId,
    ImmutableArray<ulong> HolderIds,
    ImmutableArray<ulong> LackingIds,
    ImmutableArray<ulong> OutvotedIds,
    ImmutableArray<ulong> TiedIds,
    bool IsExistenceUndecided,
    bool MayShardBeEmptied)
{
    /// <summary>
    /// Creates the dispute for a vector on which the replicas disagree. The worker ids must be in the order of the
    /// voters.
    /// </summary>
    public static Dispute Of(
        ulong shardId, IReadOnlyList<ulong> workerIds, IReadOnlyList<Voter> voters, VectorReading reading)
    {
        var vote = new ShardVote(voters, reading);
        var holders = voters.Where(voter => reading.IsHeldBy(voter.Position)).ToList();
        var lacking = voters.Where(voter => reading[voter] == VectorReading.Absent).ToList();
        var areAllLackingBlamed = lacking.TrueForAll(vote.Blames);

        // The vote blames a lacking copy if it is outvoted or empty. Holders that are no majority outvote nobody.
        var areHoldersMajority = holders.Count > lacking.Count;
        var areBlamedForBeingEmpty = areAllLackingBlamed && !areHoldersMajority;

        // Values are judged only if the vector should exist. A vote for "absent" does not show that a value is wrong.
        var outvoted = areAllLackingBlamed ? holders.FindAll(vote.Blames) : [];
        var remaining = holders.Except(outvoted).ToList();
        var remainingValueCount = remaining.DistinctBy(voter => reading[voter]).Count();
        var tied = remainingValueCount > 1 ? remaining : [];
        return new Dispute(
            shardId,
            reading.Id,
            GetIds(holders),
            GetIds(lacking),
            GetIds(outvoted),
            GetIds(tied),
            IsExistenceUndecided: !areAllLackingBlamed,
            MayShardBeEmptied: areBlamedForBeingEmpty);

        ImmutableArray<ulong> GetIds(List<Voter> group) =>
            [.. group.Select(voter => workerIds[voter.Position]).Order()];
    }
}
