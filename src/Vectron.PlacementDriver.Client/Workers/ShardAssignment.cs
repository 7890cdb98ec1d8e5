using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Client.Workers;

/// <summary>One shard replica that a worker must host.</summary>
/// <param name="ShardId">The shard's id.</param>
/// <param name="Collection">The name of the shard's collection.</param>
/// <param name="Range">The vector hashes that belong to the shard.</param>
/// <param name="Epoch">The epoch that reads and writes of vectors must carry.</param>
/// <param name="Dimension">The number of components in each vector.</param>
/// <param name="Distance">The distance metric: cosine, euclidean or dot.</param>
/// <param name="Replicas">The node ids of the replicas that should form the shard's Raft group.</param>
/// <param name="LeaderId">The id of the worker that leads the shard, as far as the driver knows; 0 for none.</param>
/// <param name="InitialMembers">The Raft addresses of the group's members, by node id.</param>
/// <param name="Bootstrap">
/// If true, a replica without data bootstraps the group from <paramref name="InitialMembers"/>; otherwise it waits to be added.
/// </param>
public sealed record ShardAssignment(
    ulong ShardId,
    string Collection,
    KeyRange Range,
    ulong Epoch,
    int Dimension,
    string Distance,
    ImmutableArray<ulong> Replicas,
    ulong LeaderId,
    ImmutableSortedDictionary<ulong, string> InitialMembers,
    bool Bootstrap)
{
    /// <summary>
    /// The id under which this worker must run the replica in the shard's Raft group. It is the worker's id, unless the
    /// worker announces <c>rejoin</c>. Such a worker must skip the shard if its copy has a higher id. For a copy with a
    /// lower id, see <see cref="MayErase"/>.
    /// </summary>
    public ulong NodeId { get; init; }

    /// <summary>
    /// Whether a copy with a lower id than <see cref="NodeId"/> must be stopped and erased, so that the worker can
    /// join. If this is false, the id is already a member's, and the copy may only have lost its Raft log. The worker
    /// must then keep the copy, and skip the shard.
    /// </summary>
    public bool MayErase => !Replicas.Contains(NodeId);

    /// <summary>
    /// The node id of the replica that must not vote yet; 0 for none. Only workers that announce <c>learner</c> get
    /// one. Once the id is in <see cref="Replicas"/>, the shard's leader adds it as a learner, but never demotes a
    /// voter. It promotes a learner that is in <see cref="Replicas"/> and no longer named here, and removes nobody
    /// until that has succeeded.
    /// </summary>
    public ulong LearnerId { get; init; }

    /// <summary>
    /// Whether the list names this worker's replica as the learner. If the worker has no mark for this shard and
    /// <see cref="NodeId"/>, it must store one durably, and then start or restart the replica. Every start that finds
    /// the mark must be that of a learner, also after the promotion.
    /// </summary>
    public bool IsLearner => LearnerId != 0 && LearnerId == NodeId;

    /// <summary>
    /// Whether the worker must delete the mark of <see cref="IsLearner"/>, if it has one, and then restart the replica.
    /// The mark is then that of a cancelled move. While this is false, the worker must keep the mark. Neither
    /// property changes the mark once an earlier list has had <see cref="NodeId"/> in <see cref="Replicas"/>.
    /// </summary>
    public bool MustDeleteLearnerMark => !IsLearner && !Replicas.Contains(NodeId);

    /// <summary>
    /// The node id of the replica that should lead the shard; 0 for none. A leader that announces
    /// <c>leader_transfer</c> hands over if this is another voter, and tries again until that has succeeded.
    /// </summary>
    public ulong PreferredLeaderId { get; init; }

    /// <summary>
    /// The shards that this one is to replace in a split or merge; empty for any other shard. Only workers that
    /// announce <c>split</c> get any. The shard's leader copies their vectors in <see cref="Range"/>, and reports its
    /// progress in <c>ShardOrigins</c>. It stops once <see cref="IsRetiring"/> is true.
    /// </summary>
    public ImmutableArray<ulong> Origins { get; init; } = [];

    /// <summary>
    /// Whether the shard is an origin that must take no more writes. Its leader commits a seal with
    /// <see cref="Epoch"/>, and lifts it only for a list without this flag that has a higher epoch. Gets and writes
    /// wait until then, or until <see cref="IsRetiring"/> is true.
    /// </summary>
    public bool IsSealed { get; init; }

    /// <summary>
    /// Whether the shard is deleted, replaced, or a successor of a split that was called off. It will leave the list.
    /// Its gets and writes, also those that wait, must fail with FAILED_PRECONDITION.
    /// </summary>
    public bool IsRetiring { get; init; }

    /// <summary>
    /// Whether a search that names the collection, and no shard, must read this shard. Such a search then sees each
    /// vector once, also during a split.
    /// </summary>
    public bool IsSearchedByName => Origins.IsEmpty && !IsRetiring;
}
