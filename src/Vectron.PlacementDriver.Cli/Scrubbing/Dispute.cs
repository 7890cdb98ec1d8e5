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
/// <param name="MayBeDeleted">
/// Whether some replica lacks the vector, but the vote does not blame it. Example: of two well-filled copies, only one
/// holds the vector. The holder may have missed a delete, or the other copy an insert.
/// </param>
internal sealed record Dispute(
    ulong ShardId,
    string VectorId,
    ImmutableArray<ulong> HolderIds,
    ImmutableArray<ulong> LackingIds,
    ImmutableArray<ulong> OutvotedIds,
    ImmutableArray<ulong> TiedIds,
    bool MayBeDeleted)
{
    /// <summary>
    /// Whether all vectors of the shard may have been deleted. Example: worker 1 holds the vector, and the copies on
    /// workers 2 and 3 are empty. The vote blames the empty copies, but worker 1 may have missed the deletes instead.
    /// </summary>
    public bool MayBeEmptied
    {
        get
        {
            // A copy is blamed for lacking the vector only if a majority outvotes it, or if it is empty.
            var areAllLackingCopiesBlamed = !MayBeDeleted;
            var areHoldersMajority = HolderIds.Length > LackingIds.Length;
            return areAllLackingCopiesBlamed && !areHoldersMajority;
        }
    }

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
        var mayBeDeleted = lacking.Exists(voter => !vote.Blames(voter));

        // If the vector may have been deleted, no holder counts as outvoted. The votes of replicas that lack the vector
        // do not show that a holder's value is wrong.
        var outvoted = mayBeDeleted ? [] : holders.FindAll(vote.Blames);
        var notOutvoted = holders.Except(outvoted).ToList();
        var remainingValueCount = notOutvoted.DistinctBy(voter => reading[voter]).Count();
        var tied = remainingValueCount > 1 ? notOutvoted : [];
        return new(shardId, reading.Id, GetIds(holders), GetIds(lacking), GetIds(outvoted), GetIds(tied), mayBeDeleted);

        ImmutableArray<ulong> GetIds(List<Voter> group) =>
            [.. group.Select(voter => workerIds[voter.Position]).Order()];
    }
}
