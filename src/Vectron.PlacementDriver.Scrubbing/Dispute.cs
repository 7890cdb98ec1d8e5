using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Describes how the replicas of a shard disagree about one vector, and what <see cref="ShardVote"/> could not decide.
/// The vote <em>blames</em> a replica if it finds that replica's answer wrong.
/// </summary>
/// <param name="ShardId">The shard.</param>
/// <param name="VectorId">The vector.</param>
/// <param name="HolderWorkerIds">The workers that hold it, with any value.</param>
/// <param name="LackingWorkerIds">The workers that answered that they do not hold it.</param>
/// <param name="OutvotedWorkerIds">The holders whose value lost the vote.</param>
/// <param name="TiedWorkerIds">The holders that were not outvoted, if their values differ; otherwise empty.</param>
/// <param name="IsExistenceUndecided">
/// Whether the vote leaves open if the vector should exist. Example: of two well-filled copies, only one holds the
/// vector. The holder may have missed a delete, or the other copy an insert, so the vote blames neither.
/// </param>
/// <param name="MayShardBeEmptied">
/// Whether the lacking copies are blamed for being empty, although the holders are too few to outvote them. Example:
/// worker 1 holds the vector, and the copies on workers 2 and 3 are empty. The vote blames 2 and 3, but they are right
/// if all vectors of the shard were deleted.
/// </param>
internal sealed record Dispute(
    ulong ShardId,
    string VectorId,
    ImmutableArray<ulong> HolderWorkerIds,
    ImmutableArray<ulong> LackingWorkerIds,
    ImmutableArray<ulong> OutvotedWorkerIds,
    ImmutableArray<ulong> TiedWorkerIds,
    bool IsExistenceUndecided,
    bool MayShardBeEmptied)
{
    /// <summary>
    /// The workers whose copy is not even in doubt, if the dispute is undecided, and all of them give an answer that is
    /// not outvoted; otherwise empty.
    /// </summary>
    public ImmutableArray<ulong> TrustedWorkerIds { get; private init; } = [];

    /// <summary>The workers that disagree with the <see cref="TrustedWorkerIds"/>.</summary>
    public ImmutableArray<ulong> DistrustedWorkerIds { get; private init; } = [];

    /// <summary>Whether the vote leaves open if the vector should exist, or which value it has.</summary>
    public bool IsUndecided => IsExistenceUndecided || !TiedWorkerIds.IsEmpty;

    /// <summary>Whether the vote does not decide, but all copies that the driver trusts agree.</summary>
    public bool HasTrustedSide => !TrustedWorkerIds.IsEmpty;

    /// <summary>Creates the dispute for a vector on which the replicas disagree.</summary>
    public static Dispute Of(ulong shardId, IReadOnlyList<Voter> voters, VectorReading reading)
    {
        var vote = new ShardVote(voters, reading);
        var holders = voters.Where(voter => reading.IsHeldBy(voter.Position)).ToList();
        var lacking = voters.Where(voter => reading[voter] == VectorReading.Absent).ToList();

        // A majority for "absent" leaves the existence undecided, because that majority may have lost the insert.
        var isJudgedToExist = lacking.Count == 0 || lacking.TrueForAll(vote.Blames);

        // Values are judged only if the vector exists. A vote for "absent" does not show that a value is wrong.
        var outvoted = isJudgedToExist ? holders.FindAll(vote.Blames) : [];
        var notOutvoted = holders.Except(outvoted).ToList();
        var isTied = notOutvoted.DistinctBy(voter => reading[voter]).Count() > 1;
        var areHoldersTooFewToOutvote = holders.Count <= lacking.Count;
        var dispute = new Dispute(
            shardId,
            reading.Id,
            GetIds(holders),
            GetIds(lacking),
            GetIds(outvoted),
            TiedWorkerIds: isTied ? GetIds(notOutvoted) : [],
            IsExistenceUndecided: !isJudgedToExist,
            MayShardBeEmptied: isJudgedToExist && areHoldersTooFewToOutvote);
        return dispute.IsUndecided ? dispute.WithTrustedSide([.. holders, .. lacking], reading, vote) : dispute;
    }

    private Dispute WithTrustedSide(List<Voter> answering, VectorReading reading, ShardVote vote)
    {
        var trusted = answering.FindAll(voter => voter.IsTrusted);
        if (trusted.DistinctBy(voter => reading[voter]).Count() != 1 || vote.IsOutvoted(trusted[0]))
        {
            return this;
        }

        var others = answering.Where(voter => reading[voter] != reading[trusted[0]]);
        return this with { TrustedWorkerIds = GetIds(trusted), DistrustedWorkerIds = GetIds(others) };
    }

    private static ImmutableArray<ulong> GetIds(IEnumerable<Voter> group) =>
        [.. group.Select(voter => voter.WorkerId).Order()];
}
