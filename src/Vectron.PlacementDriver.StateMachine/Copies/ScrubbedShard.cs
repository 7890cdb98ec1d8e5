using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>What a scrub checked in one shard.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Epoch">The shard's epoch during the scrub.</param>
/// <param name="CheckedWorkerIds">The workers whose copies were checked to the end, whatever the result.</param>
/// <param name="PoorIndexWorkerIds">
/// The checked workers whose searches miss too many of the vectors that they hold.
/// </param>
/// <param name="Result">What the scrub found; null from old command lines, and in old clusters.</param>
public sealed record ScrubbedShard(
    ulong ShardId, ulong Epoch, ImmutableArray<ulong> CheckedWorkerIds, ImmutableArray<ulong> PoorIndexWorkerIds, ScrubResult? Result = null)
{
    /// <summary>
    /// For replicas with a poor index, a vector that each has missed; null for none. Such a replica need not be among
    /// the checked ones, because an empty sample checks nothing.
    /// </summary>
    public ImmutableArray<MissedVector>? MissedVectors { get; init; }

    /// <summary>
    /// The <see cref="Shard.MissedVectors"/> that a search has found, or that are gone; null for none.
    /// </summary>
    public ImmutableArray<MissedVector>? SettledVectors { get; init; }

    /// <summary>Returns the record with its missed and settled vectors.</summary>
    public ScrubbedShard WithMisses(ImmutableArray<MissedVector> missed, ImmutableArray<MissedVector> settled) =>
        this with
        {
            MissedVectors = CopyRecords.NullIfEmpty(missed),
            SettledVectors = CopyRecords.NullIfEmpty(settled),
        };

    /// <summary>The id of a vector that a worker's index has missed; null if the scrub names none.</summary>
    internal string? FindMissedId(ulong workerId) =>
        MissedVectors?.FirstOrDefault(vector => vector.WorkerId == workerId).Id;

    /// <summary>Whether the scrub has found a vector that was missed earlier, or has seen that it is gone.</summary>
    internal bool Settles(MissedVector vector) => SettledVectors?.Contains(vector) == true;

    /// <summary>Returns an error message if the record is malformed; otherwise null.</summary>
    internal string? Validate()
    {
        if (CheckedWorkerIds.IsDefault || PoorIndexWorkerIds.IsDefault)
        {
            return "a list of workers is missing";
        }

        if (PoorIndexWorkerIds.Except(CheckedWorkerIds).Any())
        {
            return "poor_index_worker_ids must be among checked_worker_ids";
        }

        if (GetSoughtVectors().Any(vector => vector.Id is not { Length: > 0 and <= MissingVector.MaxIdLength }))
        {
            return "a vector id is empty or too long";
        }

        var foundNoVectors = Result is { IsEmpty: true };
        if (foundNoVectors && !CheckedWorkerIds.IsEmpty)
        {
            return "an empty result cannot have checked_worker_ids";
        }

        return Result?.Validate();
    }

    /// <summary>Whether the scrub has read every replica that has its disk, and no member has changed.</summary>
    internal bool HasReadAllReplicas(IPlacementState state, Shard shard, ulong exceptId = 0)
    {
        var hasSameMembers = Epoch == shard.Epoch;
        return hasSameMembers && shard.Replicas.All(id => id == exceptId || IsCheckedOrLost(id));

        bool IsCheckedOrLost(ulong id) => CheckedWorkerIds.Contains(id) || state.GetReplica(shard, id).IsDiskLost;
    }

    /// <summary>Returns the record as if the scrub had not reached a worker.</summary>
    internal ScrubbedShard Without(ulong workerId) => this with
    {
        CheckedWorkerIds = CheckedWorkerIds.RemoveAll(id => id == workerId),
        PoorIndexWorkerIds = PoorIndexWorkerIds.RemoveAll(id => id == workerId),
        Result = Result?.Without(workerId),
        MissedVectors = MissedVectors?.RemoveAll(vector => vector.WorkerId == workerId),
        SettledVectors = SettledVectors?.RemoveAll(vector => vector.WorkerId == workerId),
    };

    /// <summary>Returns the record without what the scrub may have read from the workers' former replicas.</summary>
    internal ScrubbedShard WithoutFormerReplicas(Shard shard)
    {
        // A replica becomes a member at a later epoch than the one in its node id.
        var laterNodes = (shard.Nodes ?? []).Where(node => NodeId.GetEpoch(node.Id) >= Epoch);
        return laterNodes.Aggregate(this, (scrubbed, node) => scrubbed.Without(node.WorkerId));
    }

    /// <summary>Estimates the record's size in a log entry.</summary>
    internal int EstimateBytes()
    {
        const int FixedBytes = 128, BytesPerWorkerId = 21, BytesPerVector = 64, BytesPerCharacter = 6;
        var workerIdBytes = BytesPerWorkerId * (CheckedWorkerIds.Length + PoorIndexWorkerIds.Length);
        var resultBytes = Result?.EstimateBytes() ?? 0;
        var vectorBytes = GetSoughtVectors().Sum(vector => BytesPerVector + (BytesPerCharacter * vector.Id.Length));
        return FixedBytes + workerIdBytes + resultBytes + vectorBytes;
    }

    private IEnumerable<MissedVector> GetSoughtVectors() => (MissedVectors ?? []).Concat(SettledVectors ?? []);
}
