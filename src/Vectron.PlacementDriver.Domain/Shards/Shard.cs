using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>One part of a collection's key space, held by a group of workers.</summary>
public sealed record Shard
{
    /// <summary>From 1, counted across all collections and never reused.</summary>
    public required ulong Id { get; init; }

    /// <summary>The collection's name. It stays after the collection is deleted, until the shard is gone.</summary>
    public required string Collection { get; init; }

    /// <summary>Components of each vector.</summary>
    public required int Dimension { get; init; }

    /// <summary>The distance metric.</summary>
    public required Distance Distance { get; init; }

    /// <summary>The key hashes that belong to this shard.</summary>
    public required KeyRange Range { get; init; }

    /// <summary>Grows with every change of membership; from 1.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>Replicas that the collection wants it to have, at least 1.</summary>
    public required int ReplicationFactor { get; init; }

    /// <summary>
    /// The workers that should be the members of its group, in the order of placement. Changed only together with the epoch, and only
    /// while a heartbeat of the shard's leader is recorded, because the answer tells it to the leader.
    /// </summary>
    public required ImmutableArray<ulong> Replicas { get; init; }

    /// <summary>The founding members of the group, fixed at creation.</summary>
    public required ImmutableArray<ulong> BootstrapMembers { get; init; }

    /// <summary>Whether a leader was ever reported. From then on no worker bootstraps the group again.</summary>
    public bool Bootstrapped { get; init; }

    /// <summary>
    /// The bootstrap members that reported it as running before it had a leader, in the order of their reports. Each of them may hold
    /// data or have voted.
    /// </summary>
    public ImmutableArray<ulong> StartedBy { get; init; } = [];

    /// <summary>Worker id of the last leader that was believed; 0 before the first.</summary>
    public ulong LeaderId { get; init; }

    /// <summary>The replica to which the leader is asked to transfer leadership; 0 for none.</summary>
    public ulong PreferredLeaderId { get; init; }

    /// <summary>
    /// The leader that each member named in its last heartbeat, 0 for none, in the order of <see cref="Replicas"/> with the leaving
    /// member last; empty before the first report. <see cref="ShardLeadership"/> explains when a named leader is believed.
    /// </summary>
    public ImmutableArray<ulong> LeaderViews { get; init; } = [];

    /// <summary>
    /// The shards whose keys it will take over, in order of their key ranges. Until then it is in no routes. Empty for a shard that
    /// serves.
    /// </summary>
    public ImmutableArray<ulong> Origins { get; init; } = [];

    /// <summary>The split or merge that it takes part in; 0 for none.</summary>
    public ulong ReshapeId { get; init; }

    /// <summary>Whether it accepts no more writes, because other shards are about to take over its keys.</summary>
    public bool Sealed { get; init; }

    /// <summary>When a split or merge of it was last given up, cluster clock; 0 for never.</summary>
    public long ReshapeFailedUnixMs { get; init; }

    /// <summary>
    /// Whether its collection was deleted or other shards took over its keys. It stays in the workers' lists until they know that.
    /// </summary>
    public bool Retiring { get; init; }

    /// <summary>Since when it is <see cref="Retiring"/>, cluster clock; 0 while it lives.</summary>
    public long RetiringSinceUnixMs { get; init; }

    /// <summary>The replicas that know of the deletion and may drop the shard, in the order of their reports.</summary>
    public ImmutableArray<ulong> ReleasedBy { get; init; } = [];

    /// <summary>Why the replicas are where they are, for people.</summary>
    public CodedMessage PlacementReason { get; init; } = CodedMessage.Empty;

    /// <summary>The change of its replicas in progress; null for none.</summary>
    public ShardMove? Move { get; init; }

    /// <summary>
    /// The membership that gateways are told while the leader has not shown that it knows the newest; null when they are told the newest.
    /// </summary>
    public Membership? Published { get; init; }

    /// <summary>Workers that used to have it in their lists, in the order in which it left them.</summary>
    public ImmutableArray<FormerHost> FormerHosts { get; init; } = [];

    /// <summary>The highest configuration change of its group that was accepted as evidence. Older reports prove nothing.</summary>
    public ulong ConfigChangeId { get; init; }

    /// <summary>The replicas that are proven to hold all vectors, ascending; null when these are the founding members.</summary>
    [SinceLevel(FeatureLevels.CompleteCopies)]
    public ImmutableArray<ulong>? CompleteCopies { get; init; }

    /// <summary>
    /// The workers whose copies a scrub found to lack vectors, ascending, search-only ones included; null for none. See
    /// <see cref="Copies.CopyMarks"/>.
    /// </summary>
    [SinceLevel(FeatureLevels.MarkedCopies)]
    public ImmutableArray<ulong>? MarkedCopies { get; init; }

    /// <summary>At most one missing vector for each of the <see cref="MarkedCopies"/>; null for none.</summary>
    [SinceLevel(FeatureLevels.MarkedCopies)]
    public ImmutableArray<Copies.MissingVector>? MissingVectors { get; init; }

    /// <summary>When a new replica last turned out to hold fewer vectors than the others, cluster clock; null for never.</summary>
    [SinceLevel(FeatureLevels.CompleteCopies)]
    public long? CopyFailedUnixMs { get; init; }

    /// <summary>
    /// The members that its leader has reported since the cluster was frozen; null before that, and while it is not frozen.
    /// </summary>
    public ReportedGroup? Reported { get; init; }

    /// <summary>
    /// While the cluster is frozen, a worker that a replica names as leader but that is no replica itself; null for none.
    /// </summary>
    [SinceLevel(FeatureLevels.ConfirmedFreezes)]
    public ulong? NamedLeaderId { get; init; }

    /// <summary>
    /// While the cluster is frozen, a worker that claims to lead the shard but that no replica names as leader; null for none.
    /// </summary>
    [SinceLevel(FeatureLevels.ConfirmedFreezes)]
    public ulong? ClaimedById { get; init; }

    /// <summary>The epoch that gateways are told: the newest one that the leader is believed to know.</summary>
    [JsonIgnore]
    public ulong RouteEpoch => Published?.Epoch ?? Epoch;

    /// <summary>The replicas at <see cref="RouteEpoch"/>.</summary>
    [JsonIgnore]
    public ImmutableArray<ulong> RouteReplicas => Published?.Replicas ?? Replicas;

    /// <summary>Whether a move is in progress. One that was overtaken by the deletion of the collection does not count.</summary>
    [JsonIgnore]
    public bool IsMoving => Move is not null && !Retiring;

    /// <summary>Whether it has yet to take over the keys of other shards. Until then no requests may be routed to it.</summary>
    [JsonIgnore]
    public bool IsForming => !Origins.IsEmpty;

    /// <summary>A worker that must run it but is not among the replicas yet; 0 for none.</summary>
    [JsonIgnore]
    public ulong JoiningId => Move is { Phase: MovePhase.Starting } ? Move.TargetId : 0;

    /// <summary>A worker that is no longer among the replicas but may still be a member; 0 for none.</summary>
    [JsonIgnore]
    public ulong LeavingId => Move is { Phase: MovePhase.Removing } ? Move.SourceId : 0;

    /// <summary>How many workers may be members of its group: the replicas and the leaving one.</summary>
    [JsonIgnore]
    public int MemberCount => Replicas.Length + (LeavingId == 0 ? 0 : 1);

    /// <summary>Every worker whose list holds it: replicas, the leaving one, the joining one.</summary>
    [JsonIgnore]
    public ImmutableArray<ulong> Hosts
    {
        get
        {
            var guest = LeavingId + JoiningId;
            return guest == 0 ? Replicas : Replicas.Add(guest);
        }
    }

    /// <summary>The index of a worker among the members, with the leaving one last; -1 when it is not a member.</summary>
    public int IndexOfMember(ulong workerId)
    {
        var position = Replicas.IndexOf(workerId);
        return position >= 0 || workerId == 0 || workerId != LeavingId ? position : Replicas.Length;
    }

    /// <summary>Whether a worker's list holds it.</summary>
    public bool IsHost(ulong workerId) =>
        Replicas.Contains(workerId) || (workerId != 0 && (workerId == LeavingId || workerId == JoiningId));

    /// <summary>Whether a worker used to have it in its list.</summary>
    public bool IsFormerHost(ulong workerId)
    {
        foreach (var former in FormerHosts)
        {
            if (former.WorkerId == workerId)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a worker was removed from its group, which never readmits it.</summary>
    internal bool WasMember(ulong workerId) => FormerHosts.Any(former => former.WasMember && former.WorkerId == workerId);

    /// <summary>Whether the replica on a worker was proven to hold all vectors.</summary>
    internal bool IsCompleteOn(ulong workerId) => (CompleteCopies ?? BootstrapMembers).Contains(workerId);

    /// <summary>The shard with the replica on a worker marked as complete or incomplete.</summary>
    internal Shard WithCopy(ulong workerId, bool isComplete) => this with
    {
        CompleteCopies =
        [
            .. Replicas.Where(id => id == workerId ? isComplete : IsCompleteOn(id)).Order(),
        ],
    };

    /// <summary>Whether a scrub found that the copy on a worker lacks vectors.</summary>
    public bool IsMarkedOn(ulong workerId) => MarkedCopies?.Contains(workerId) == true;

    /// <summary>The shard with the mark on a worker's copy set or cleared.</summary>
    internal Shard WithMark(ulong workerId, bool isMarked, string? missingId = null)
    {
        var others = (MarkedCopies ?? []).Remove(workerId);
        var missing = (MissingVectors ?? []).RemoveAll(vector => vector.WorkerId == workerId);
        return this with
        {
            MarkedCopies = isMarked ? others.Add(workerId).Sort() : others.IsEmpty ? null : others,
            MissingVectors = missingId is not null ? missing.Add(new(workerId, missingId)) : missing.IsEmpty ? null : missing,
        };
    }

    /// <summary>The leader that a member named in its last heartbeat; 0 for none.</summary>
    public ulong LeaderViewOf(ulong workerId)
    {
        var position = LeaderViews.IsEmpty ? -1 : IndexOfMember(workerId);
        return position < 0 ? 0 : LeaderViews[position];
    }
}
