using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// An ongoing change of a shard's replicas. A shard has at most one move at a time. A move is part of the replicated
/// state, so it continues when the driver's leader changes.
/// </summary>
/// <remarks>
/// The move has no epoch of its own. Its current membership change uses the shard's <see cref="Shards.Shard.Epoch"/>.
/// </remarks>
public sealed record ShardMove
{
    /// <summary>The kind of move.</summary>
    public required MoveKind Kind { get; init; }

    /// <summary>The current phase.</summary>
    public required MovePhase Phase { get; init; }

    /// <summary>The worker whose replica leaves; 0 if the move only adds a replica.</summary>
    public ulong SourceId { get; init; }

    /// <summary>The worker that gets a replica; 0 if the move only removes a replica.</summary>
    public ulong TargetId { get; init; }

    /// <summary>
    /// Whether the source is removed before the target is added. This order is used when the source is dead: adding the
    /// target first would increase the quorum size before the target can help to reach the quorum.
    /// </summary>
    public bool RemovesFirst { get; init; }

    /// <summary>Whether the move is being rolled back. The source is then the former target.</summary>
    public bool IsRollBack { get; init; }

    /// <summary>True if a rollback starts no cooldown for the former target; otherwise null.</summary>
    [SinceLevel(Level14.PromptRollBacks)]
    public bool? SparesTarget { get; init; }

    /// <summary>Why the move was started, for operators.</summary>
    public required CodedMessage Reason { get; init; }

    /// <summary>Why the move was started, for decisions; null if none depends on it, or the move has changed.</summary>
    [SinceLevel(Level13.DecidingFields)]
    public MoveCause? Cause { get; init; }

    /// <summary>
    /// The number of live replicas when the move began. The move never leaves the shard with fewer live replicas than
    /// this, unless it removes a surplus replica or a damaged copy.
    /// </summary>
    public int LiveAtStart { get; init; }

    /// <summary>When the move began, by the cluster clock.</summary>
    public required long StartedUnixMs { get; init; }

    /// <summary>When the current phase began, by the cluster clock.</summary>
    public required long PhaseSinceUnixMs { get; init; }

    /// <summary>The deadline of the current phase, by the cluster clock.</summary>
    public required long DeadlineUnixMs { get; init; }

    /// <summary>How many times this phase has timed out. The timeout doubles each time.</summary>
    public int Attempts { get; init; }

    /// <summary>
    /// The log index that the target must reach: the other members' highest index at the target's previous heartbeat.
    /// If they were at 100 then, a report of 100 is enough, even if they are at 120 now. The goal is 0 while no member
    /// has reported an index. In a move without a target, it is the index that a restarted member must reach.
    /// </summary>
    public ulong CatchUpGoal { get; init; }

    /// <summary>
    /// Since when the other members' highest log index has stood still, by the cluster clock; 0 until an index is seen.
    /// A target that reports no index counts as caught up once the shard has been quiet for long enough.
    /// </summary>
    public long QuietSinceUnixMs { get; init; }

    /// <summary>
    /// Whether every snapshot sent to the target included the shard's vectors. True if the target supported full
    /// snapshots when it was added, and every leader since then could send all vectors. Null before the target is
    /// added, or if it was added at a feature level that did not record this.
    /// </summary>
    [SinceLevel(Level2.CompleteCopies)]
    public bool? SentVectors { get; init; }

    /// <summary>When the target was added, by the cluster clock; null before that, or if it was not recorded.</summary>
    [SinceLevel(Level10.IndexedSnapshots)]
    public long? TargetAddedUnixMs { get; init; }

    /// <summary>True once the added target has reported the other members' index; see <see cref="CopyLoad"/>.</summary>
    [SinceLevel(Level13.CopyLimits)]
    public bool? HasCopied { get; init; }

    /// <summary>
    /// When the source was taken out of the routes, by the cluster clock; otherwise null. <see cref="RouteGrace"/>
    /// takes the source out as soon as its removal is safe, so that cached routes expire before the source leaves.
    /// This is reset to null if the removal becomes unsafe again, and at the start of each phase.
    /// </summary>
    [SinceLevel(Level5.Participation)]
    public long? UnroutedSinceUnixMs { get; init; }

    /// <summary>
    /// The shard leader that was last sent the newest epoch, in the answer to a heartbeat; 0 for none. When the
    /// membership changes, this becomes the leader of that moment.
    /// </summary>
    public ulong ServedLeaderId { get; init; }

    /// <summary>The earlier memberships that the shard's leader may still consider current, by epoch.</summary>
    public ImmutableArray<Membership> Earlier { get; init; } = [];

    /// <summary>
    /// What the members and the target have reported, in order of their ids. A worker's entry is reset to zeros when
    /// the worker registers again.
    /// </summary>
    public ImmutableArray<ReplicaEvidence> Evidence { get; init; } = [];

    /// <summary>Whether the move removes a replica.</summary>
    internal bool HasSource => SourceId != 0;

    /// <summary>Whether the move adds a replica.</summary>
    internal bool HasTarget => TargetId != 0;

    /// <summary>The move's <see cref="Cause"/>, at any feature level.</summary>
    internal MoveCause? GetCause(IPlacementState state) =>
        state.FeatureLevel >= Level13.DecidingFields ? Cause : Level12Readers.FindCause(this);

    /// <summary>Whether an operator chose this move.</summary>
    internal bool IsByHand(IPlacementState state) => GetCause(state) == MoveCause.Operator;

    /// <summary>Returns what a worker has reported; all zeros if it has reported nothing.</summary>
    public ReplicaEvidence GetEvidence(ulong workerId)
    {
        foreach (var evidence in Evidence)
        {
            if (evidence.WorkerId == workerId)
            {
                return evidence;
            }
        }

        return new ReplicaEvidence(workerId, ShownEpoch: 0, AppliedIndex: 0, RunningSinceUnixMs: 0);
    }

    /// <summary>Whether the deadline of the current phase has been reached.</summary>
    internal bool IsOverdue(long nowUnixMs) => nowUnixMs >= DeadlineUnixMs;

    /// <summary>Whether a worker's last heartbeat during this move reported the shard as running.</summary>
    internal bool IsReportedRunningBy(ulong workerId) => GetEvidence(workerId).RunningSinceUnixMs != 0;

    /// <summary>Whether a worker was sent the shard's newest epoch as its leader.</summary>
    internal bool WasNewestEpochSentTo(ulong workerId) => ServedLeaderId == workerId;

    /// <summary>Returns a copy of the move that has forgotten the <see cref="Earlier"/> memberships.</summary>
    internal ShardMove WithoutEarlierMemberships() => this with { Earlier = [] };

    /// <summary>Returns a copy of the move with new evidence about a worker.</summary>
    internal ShardMove WithEvidence(ReplicaEvidence evidence)
    {
        var position = 0;
        while (position < Evidence.Length && Evidence[position].WorkerId < evidence.WorkerId)
        {
            position++;
        }

        var isListed = position < Evidence.Length && Evidence[position].WorkerId == evidence.WorkerId;
        if (!isListed)
        {
            return this with { Evidence = Evidence.Insert(position, evidence) };
        }

        return Evidence[position] == evidence ? this : this with { Evidence = Evidence.SetItem(position, evidence) };
    }

    /// <summary>Whether a worker has reported an index of at least <see cref="CatchUpGoal"/>.</summary>
    internal bool HasReachedCatchUpGoal(ulong workerId)
    {
        var hasGoal = CatchUpGoal > 0;
        return hasGoal && GetEvidence(workerId).AppliedIndex >= CatchUpGoal;
    }

    /// <summary>The highest index that a worker other than the target has reported; 0 for none.</summary>
    internal ulong GetHighestMemberIndex()
    {
        ulong highest = 0;
        foreach (var evidence in Evidence)
        {
            if (evidence.WorkerId != TargetId)
            {
                highest = Math.Max(highest, evidence.AppliedIndex);
            }
        }

        return highest;
    }

    /// <summary>Returns a copy of the move in the given phase, with all that belongs to one phase reset.</summary>
    internal ShardMove AtStartOfPhase(MovePhase phase, long unixMs, long timeoutMs) => this with
    {
        Phase = phase,
        PhaseSinceUnixMs = unixMs,
        DeadlineUnixMs = unixMs + timeoutMs,
        Attempts = 0,
        UnroutedSinceUnixMs = null,
    };
}
