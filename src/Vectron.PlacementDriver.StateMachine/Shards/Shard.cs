using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>One part of a collection's key space, held by a group of workers.</summary>
/// <remarks>Snapshots store the properties in the order of their declaration, so that order cannot change.</remarks>
public sealed partial record Shard
{
    /// <summary>The shard's id, starting at 1. Ids are unique across collections and never reused.</summary>
    public required ulong Id { get; init; }

    /// <summary>
    /// The name of the shard's collection. The shard keeps this name while it is retiring after a deletion.
    /// </summary>
    public required string Collection { get; init; }

    /// <summary>The number of components in each vector.</summary>
    public required int Dimension { get; init; }

    /// <summary>The distance metric.</summary>
    public required Distance Distance { get; init; }

    /// <summary>The key hashes that belong to this shard.</summary>
    public required KeyRange Range { get; init; }

    /// <summary>
    /// Starts at 1, and grows with every membership change and when the collection is deleted. A restore, an import or
    /// the end of a freeze raises it by a large increment.
    /// </summary>
    public required ulong Epoch { get; init; }

    /// <summary>The number of replicas that the shard should have, at least 1.</summary>
    public required int ReplicationFactor { get; init; }

    /// <summary>
    /// The workers that should be members of the shard's group, in the order of placement. Every change to this list
    /// also raises the epoch. A move changes the list only while a heartbeat from the shard's leader is applied, so
    /// that the heartbeat's response can deliver the change.
    /// </summary>
    public required ImmutableArray<ulong> Replicas { get; init; }

    /// <summary>The initial members of the group, fixed at creation.</summary>
    public required ImmutableArray<ulong> BootstrapMembers { get; init; }

    /// <summary>Whether a leader was ever reported. From then on no worker bootstraps the group again.</summary>
    public bool Bootstrapped { get; init; }

    /// <summary>
    /// The initial members that reported the shard as running before it had a leader, in the order of their reports.
    /// Each of these members may hold data or have voted.
    /// </summary>
    public ImmutableArray<ulong> StartedBy { get; init; } = [];

    /// <summary>The most recently accepted leader; 0 if the shard has never had a leader.</summary>
    public ulong LeaderId { get; init; }

    /// <summary>The replica to which the leader is asked to transfer leadership; 0 for none.</summary>
    public ulong PreferredLeaderId
    {
        get => Rare.PreferredLeaderId;
        init => Rare = Rare with { PreferredLeaderId = value };
    }

    /// <summary>
    /// The leader that each member reported in its last heartbeat, or 0 for none. The order matches
    /// <see cref="Replicas"/>, and a leaving member comes last. Empty before the first report.
    /// <see cref="ShardLeadership"/> explains when a reported leader is accepted.
    /// </summary>
    public ImmutableArray<ulong> LeaderViews { get; init; } = [];

    /// <summary>The members whose last report named no leader, although the shard has had one; null for none.</summary>
    [SinceLevel(Level5.Participation)]
    public ImmutableArray<Outsider>? Outsiders { get; init; }

    /// <summary>True if no member has named a leader for <see cref="LeaderAbsence.LeaderlessAfterMs"/>; otherwise null.</summary>
    [SinceLevel(Level5.Participation)]
    public bool? Leaderless { get => Rare.Leaderless; init => Rare = Rare with { Leaderless = value }; }

    /// <summary>
    /// The shards whose keys this shard will take over, in order of their key ranges. This shard gets no requests
    /// before the takeover. After the takeover, the list is empty.
    /// </summary>
    public ImmutableArray<ulong> Origins { get => Rare.Origins; init => Rare = Rare with { Origins = value }; }

    /// <summary>The split or merge that the shard takes part in; 0 for none.</summary>
    public ulong ReshapeId { get => Rare.ReshapeId; init => Rare = Rare with { ReshapeId = value }; }

    /// <summary>
    /// Whether the shard accepts no more writes, because other shards are about to take over its keys.
    /// </summary>
    public bool Sealed { get => Rare.Sealed; init => Rare = Rare with { Sealed = value }; }

    /// <summary>When the shard's last split or merge was aborted, by the cluster clock; 0 for never.</summary>
    public long ReshapeFailedUnixMs
    {
        get => Rare.ReshapeFailedUnixMs;
        init => Rare = Rare with { ReshapeFailedUnixMs = value };
    }

    /// <summary>
    /// Whether the shard is being deleted, because its collection was deleted or other shards took over its keys. The
    /// shard stays in the workers' lists until the workers have learned of the deletion.
    /// </summary>
    public bool Retiring { get => Rare.Retiring; init => Rare = Rare with { Retiring = value }; }

    /// <summary>When <see cref="Retiring"/> was set, by the cluster clock; otherwise 0.</summary>
    public long RetiringSinceUnixMs
    {
        get => Rare.RetiringSinceUnixMs;
        init => Rare = Rare with { RetiringSinceUnixMs = value };
    }

    /// <summary>The replicas that know of the deletion and may drop the shard, in the order of their reports.</summary>
    public ImmutableArray<ulong> ReleasedBy { get => Rare.ReleasedBy; init => Rare = Rare with { ReleasedBy = value }; }

    /// <summary>A human-readable reason for the placement of the replicas.</summary>
    public CodedMessage PlacementReason { get; init; } = CodedMessage.Empty;

    /// <summary>The move that is currently changing the shard's replicas; null for none.</summary>
    public ShardMove? Move { get => Rare.Move; init => Rare = Rare with { Move = value }; }

    /// <summary>
    /// The membership that gateways get. Null stands for the current one. This is an older membership while the leader
    /// has yet to report the newest epoch.
    /// </summary>
    public Membership? Published { get => Rare.Published; init => Rare = Rare with { Published = value }; }

    /// <summary>The value of <see cref="Published"/> that gives gateways the current epoch and replicas.</summary>
    internal const Membership? PublishCurrent = null;

    /// <summary>The workers that used to host the shard, in the order in which they left.</summary>
    public ImmutableArray<FormerHost> FormerHosts { get; init; } = [];

    /// <summary>The workers to which an operator moved a replica; null for none. Balancing leaves these replicas alone.</summary>
    [SinceLevel(Level4.PatientPlanning)]
    public ImmutableArray<ulong>? PlacedByHand
    {
        get => Rare.PlacedByHand;
        init => Rare = Rare with { PlacedByHand = value };
    }

    /// <summary>
    /// The highest configuration change id that was accepted from the shard's group. Reports with a lower id are
    /// ignored.
    /// </summary>
    public ulong ConfigChangeId { get; init; }

    // Copies and scrubs. The properties marked "Legacy" serve only clusters below the feature level CopyReasons.

    /// <summary>
    /// The copies that may not hold all vectors, each with the reason why, in order of worker id; null for none.
    /// </summary>
    [SinceLevel(Level5.CopyReasons)]
    public ImmutableArray<Copies.CopyRecord>? CopyRecords { get; init; }

    /// <summary>
    /// The conditions for removing a surplus replica: how recent a scrub must be, and whether an operator has waived
    /// that scrub. If null, nothing is waived, and scrubs from any revision count.
    /// </summary>
    [SinceLevel(Level5.CopyReasons)]
    public Copies.Surplus? Surplus { get => Rare.Surplus; init => Rare = Rare with { Surplus = value }; }

    /// <summary>
    /// Legacy: the replicas that probably hold all vectors, ascending. If null, these are the initial members.
    /// </summary>
    [SinceLevel(Level2.CompleteCopies)]
    public ImmutableArray<ulong>? CompleteCopies
    {
        get => Rare.CompleteCopies;
        init => Rare = Rare with { CompleteCopies = value };
    }

    /// <summary>
    /// Legacy: the <see cref="CompleteCopies"/> that are proven, ascending. If null, at most the initial members are
    /// proven.
    /// </summary>
    [SinceLevel(Level4.ProvenRemovals)]
    public ImmutableArray<ulong>? ProvenCopies
    {
        get => Rare.ProvenCopies;
        init => Rare = Rare with { ProvenCopies = value };
    }

    /// <summary>The replicas that a move has added and that were never proven, ascending; null for none.</summary>
    [SinceLevel(Level4.ProvenRemovals)]
    public ImmutableArray<ulong>? Newcomers { get => Rare.Newcomers; init => Rare = Rare with { Newcomers = value }; }

    /// <summary>Legacy: the workers whose copies a scrub has marked, ascending; null for none.</summary>
    [SinceLevel(Level3.MarkedCopies)]
    public ImmutableArray<ulong>? MarkedCopies
    {
        get => Rare.MarkedCopies;
        init => Rare = Rare with { MarkedCopies = value };
    }

    /// <summary>At most one example of a missing vector for each copy that a scrub has marked; null for none.</summary>
    [SinceLevel(Level3.MarkedCopies)]
    public ImmutableArray<Copies.MissingVector>? MissingVectors
    {
        get => Rare.MissingVectors;
        init => Rare = Rare with { MissingVectors = value };
    }

    /// <summary>The replicas whose searches miss many stored vectors according to a scrub, ascending; null for none.</summary>
    [SinceLevel(Level4.ScrubRecords)]
    public ImmutableArray<ulong>? PoorIndexes
    {
        get => Rare.PoorIndexes;
        init => Rare = Rare with { PoorIndexes = value };
    }

    /// <summary>At most one vector that each of the <see cref="PoorIndexes"/> has missed; null for none.</summary>
    [SinceLevel(Level13.MissedIds)]
    public ImmutableArray<Copies.MissedVector>? MissedVectors
    {
        get => Rare.MissedVectors;
        init => Rare = Rare with { MissedVectors = value };
    }

    /// <summary>
    /// The shard's epoch at the last scrub that followed a restore, an import or the end of a freeze; null for none.
    /// Routine scrubs leave it unchanged.
    /// </summary>
    [SinceLevel(Level4.ScrubRecords)]
    public ulong? ScrubbedEpoch { get; init; }

    /// <summary>What the shard remembers of its scrubs; null before the first one.</summary>
    [SinceLevel(Level5.ContinuousScrubs)]
    public Copies.ScrubRecord? Scrub { get; init; }

    /// <summary>
    /// The search-only workers whose copies count as complete, ascending; empty for none. Null means that the default
    /// rule applies: a copy counts if its worker has run since the shard's creation, and so has received every write.
    /// </summary>
    [SinceLevel(Level4.SearchCopies)]
    public ImmutableArray<ulong>? SearchCopies
    {
        get => Rare.SearchCopies;
        init => Rare = Rare with { SearchCopies = value };
    }

    /// <summary>
    /// When a move was last rolled back because its new replica had caught up, but was not proven to hold all vectors.
    /// The time is by the cluster clock. While it is set, plans assume that vector counts cannot prove the next new
    /// replica either. Null if that never happened, or if a move or a vector count has proven a replica since.
    /// </summary>
    [SinceLevel(Level2.CompleteCopies)]
    public long? CopyFailedUnixMs
    {
        get => Rare.CopyFailedUnixMs;
        init => Rare = Rare with { CopyFailedUnixMs = value };
    }

    /// <summary>
    /// The members that lacked writes while the leader reported no applied index, until their own heartbeats show
    /// whether they have taken part; null for none. See <see cref="Copies.IgnoredSnapshots"/>.
    /// </summary>
    [SinceLevel(Level10.IndexedSnapshots)]
    public ImmutableArray<ulong>? MembersLackingWrites
    {
        get => Rare.MembersLackingWrites;
        init => Rare = Rare with { MembersLackingWrites = value };
    }

    /// <summary>The index that the <see cref="MembersLackingWrites"/> had not reached; null for none.</summary>
    [SinceLevel(Level10.IndexedSnapshots)]
    public ulong? LastWriteIndex { get => Rare.LastWriteIndex; init => Rare = Rare with { LastWriteIndex = value }; }

    /// <summary>
    /// The last time before the first write at which a replica reported none, by the cluster clock. A worker that has
    /// run since then has lost no index. Null if no member needs this, or once it has excused a leader's 0.
    /// </summary>
    [SinceLevel(Level11.RepeatedHeartbeats)]
    public long? UnwrittenAtUnixMs
    {
        get => Rare.UnwrittenAtUnixMs;
        init => Rare = Rare with { UnwrittenAtUnixMs = value };
    }

    // What workers report during a freeze.

    /// <summary>During a freeze: the members that the shard's leader has reported; null before its report.</summary>
    public ReportedGroup? Reported { get => Rare.Reported; init => Rare = Rare with { Reported = value }; }

    /// <summary>
    /// During a freeze: the leader that a replica reported, if that leader is not a known replica; otherwise null.
    /// </summary>
    [SinceLevel(Level2.ConfirmedFreezes)]
    public ulong? NamedLeaderId { get => Rare.NamedLeaderId; init => Rare = Rare with { NamedLeaderId = value }; }

    /// <summary>
    /// During a freeze: a worker that claims to lead the shard without confirmation from a replica; null for none.
    /// </summary>
    [SinceLevel(Level2.ConfirmedFreezes)]
    public ulong? ClaimedById { get => Rare.ClaimedById; init => Rare = Rare with { ClaimedById = value }; }

    /// <summary>
    /// During the freeze after a restore: the epoch at which each of the <see cref="Replicas"/> runs the shard, or 0 if
    /// it has reported none. Null before the first report.
    /// </summary>
    [SinceLevel(Level6.RestoredRoutes)]
    public ImmutableArray<ulong>? ReportedEpochs
    {
        get => Rare.ReportedEpochs;
        init => Rare = Rare with { ReportedEpochs = value };
    }

    /// <summary>
    /// The node ids of the hosts and former hosts that have ids of their own, in order of worker id; null for none.
    /// All other members of this record hold worker ids.
    /// </summary>
    [SinceLevel(Level12.Rejoins)]
    public ImmutableArray<ReplicaNode>? Nodes { get => Rare.Nodes; init => Rare = Rare with { Nodes = value }; }

    /// <summary>
    /// True while the group may have members that the state does not know; otherwise null. See
    /// <see cref="GroupVerification"/>.
    /// </summary>
    [SinceLevel(Level13.VerifiedGroups)]
    public bool? IsGroupUnverified
    {
        get => Rare.IsGroupUnverified;
        init => Rare = Rare with { IsGroupUnverified = value };
    }

    /// <summary>
    /// True if the shard has more replicas than its factor only because a move has added one; otherwise null. A new
    /// factor and the end of a freeze clear it.
    /// </summary>
    [SinceLevel(Level13.SurplusOfMoves)]
    public bool? IsSurplusFromMove
    {
        get => Rare.IsSurplusFromMove;
        init => Rare = Rare with { IsSurplusFromMove = value };
    }

    /// <summary>The repair of a damaged copy that was requested or has begun; null for none.</summary>
    [SinceLevel(Level13.CopyRepairs)]
    public Repairs.CopyRepair? Repair { get => Rare.Repair; init => Rare = Rare with { Repair = value }; }

    /// <summary>
    /// When a repair last removed a damaged copy, or made another damaged one, by the cluster clock; null for never.
    /// </summary>
    [SinceLevel(Level13.CopyRepairs)]
    public long? RepairedUnixMs { get => Rare.RepairedUnixMs; init => Rare = Rare with { RepairedUnixMs = value }; }

    /// <summary>
    /// The replicas that a scrub has seen hold something that may be on no sound copy, ascending; null for none.
    /// </summary>
    [SinceLevel(Level13.CopyRepairs)]
    public ImmutableArray<ulong>? DisputedCopies
    {
        get => Rare.DisputedCopies;
        init => Rare = Rare with { DisputedCopies = value };
    }

    /// <summary>Two replicas whose vector counts have differed at the same log index; null for none.</summary>
    [SinceLevel(Level13.ComparedCounts)]
    public Copies.CountDifference? CountDifference
    {
        get => Rare.CountDifference;
        init => Rare = Rare with { CountDifference = value };
    }

    /// <summary>When the search-only workers will have heard of the first leader; null once that is judged.</summary>
    [SinceLevel(Level14.EmptySearchCopies)]
    public long? SearchCopiesDueUnixMs
    {
        get => Rare.SearchCopiesDueUnixMs;
        init => Rare = Rare with { SearchCopiesDueUnixMs = value };
    }

    /// <summary>The host whose replica has no vote; null for none. See <see cref="Moves.Learners"/>.</summary>
    [SinceLevel(Level13.Learners)]
    public ulong? LearnerId { get => Rare.LearnerId; init => Rare = Rare with { LearnerId = value }; }

    /// <summary>The hosts whose replicas began without a vote, ascending; null for none.</summary>
    [SinceLevel(Level13.Learners)]
    public ImmutableArray<ulong>? StartedAsLearners
    {
        get => Rare.StartedAsLearners;
        init => Rare = Rare with { StartedAsLearners = value };
    }
}
