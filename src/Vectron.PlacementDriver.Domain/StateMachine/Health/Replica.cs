using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Everything that the state knows about one shard on one worker. The facts are stored in lists of <see cref="Shards.Shard"/>
/// and <see cref="Workers.Worker"/>; health, routes and moves read them through this view. It is not persisted.
/// </summary>
public readonly struct Replica
{
    internal Replica(IPlacementState state, Shard shard, ulong workerId, Worker? worker)
    {
        State = state;
        Shard = shard;
        WorkerId = workerId;
        Worker = worker;
    }

    /// <summary>The state that this view reads.</summary>
    public IPlacementState State { get; }

    /// <summary>The shard.</summary>
    public Shard Shard { get; }

    /// <summary>The worker's id.</summary>
    public ulong WorkerId { get; }

    /// <summary>The worker; null if it is no longer listed.</summary>
    public Worker? Worker { get; }

    /// <summary>Whether the replica runs, according to its worker's heartbeats.</summary>
    public ReplicaHealth Health
    {
        get
        {
            if (Worker is null || Worker.IsDown)
            {
                return ReplicaHealth.Dead;
            }

            if (!Worker.IsServing)
            {
                return ReplicaHealth.Silent;
            }

            if (IsStopped)
            {
                return HasStoppedTooLong(Worker) ? ReplicaHealth.Dead : ReplicaHealth.Stopped;
            }

            return RunningHealth;
        }
    }

    private ReplicaHealth RunningHealth => this switch
    {
        { IsCatchingUp: true } => ReplicaHealth.CatchingUp,
        { IsHung: true } => ReplicaHealth.Hung,
        _ => ReplicaHealth.Live,
    };

    private bool HasStoppedTooLong(Worker worker)
    {
        var isRetained = worker.IsInMaintenance && State.FeatureLevel >= FeatureLevels.RetainReplicasInMaintenance;
        return !isRetained && worker.LastHeartbeatUnixMs >= GetStoppedDeadlineUnixMs(worker);
    }

    // A stopped replica counts as dead after the down timeout. A restart of the worker resets the timer, but the total
    // wait is at most twice the timeout. With a timeout of 10 minutes, a replica that stops at 12:00 is dead at 12:10.
    // If its worker restarts and registers at 12:04, it is dead at 12:14. No restart moves the deadline past 12:20.
    private long GetStoppedDeadlineUnixMs(Worker worker)
    {
        var downAfterMs = State.Settings.DownAfterMs;
        var earliestStartUnixMs = StoppedSinceUnixMs;
        var latestStartUnixMs = earliestStartUnixMs + downAfterMs;
        var timerStartUnixMs = Math.Clamp(worker.RegisteredUnixMs, earliestStartUnixMs, latestStartUnixMs);
        return timerStartUnixMs + downAfterMs;
    }

    /// <summary>
    /// Like <see cref="Health"/>, but assumes that a replica runs if it claims to lead, or if its shard is so new that
    /// no leader was ever reported. Routes and reports may rely on that. Membership changes may not.
    /// </summary>
    public ReplicaHealth ExpectedHealth => Worker is { IsServing: true } && RunsOrIsAssumedTo ? RunningHealth : Health;

    private bool RunsOrIsAssumedTo => !IsStopped || !Shard.Bootstrapped || ClaimsToLead;

    /// <summary>Whether the replica counts towards the majority of its group.</summary>
    public bool IsLive => Health.Allows(Permission.Vote);

    /// <summary>
    /// Whether the replica is known to work with its group: it is live, its worker is not suspect, and its last report named
    /// a leader. A replica that still opens its data, or is cut off from its group, is live but takes no part.
    /// </summary>
    public bool TakesPart => IsLive && !Worker!.IsSuspect && LeaderView != 0;

    /// <summary>Whether the replica runs, but has named no leader for longer than an election takes.</summary>
    public bool StaysOutside
    {
        get
        {
            if (!IsLive || IsCatchingUp)
            {
                return false;
            }

            if (OutsideSinceUnixMs is not { } sinceUnixMs)
            {
                return false;
            }

            var outsideMs = Worker!.LastHeartbeatUnixMs - sinceUnixMs;
            return outsideMs >= LeaderAbsence.OutsideAfterMs;
        }
    }

    /// <summary>Since when the replica's reports have named no leader, by the cluster clock; null if the last one did.</summary>
    public long? OutsideSinceUnixMs
    {
        get
        {
            foreach (var outsider in Shard.Outsiders ?? [])
            {
                if (outsider.WorkerId == WorkerId)
                {
                    return outsider.SinceUnixMs;
                }
            }

            return null;
        }
    }

    /// <summary>Whether a move is about to remove the replica, so that routes avoid it.</summary>
    public bool IsLeaving => Shard.Move is { UnroutedSinceUnixMs: not null } move && move.SourceId == WorkerId;

    /// <summary>Whether the replica must be replaced.</summary>
    public bool IsDead => Health.Allows(Permission.Remove);

    /// <summary>Whether the worker's last heartbeat lacked the shard.</summary>
    public bool IsStopped => StoppedSinceUnixMs != 0;

    /// <summary>When the worker's heartbeats began to lack the shard, by the cluster clock; 0 if it runs.</summary>
    public long StoppedSinceUnixMs => Worker?.GetStoppedSinceUnixMs(Shard.Id) ?? 0;

    /// <summary>Whether the replica does not answer calls, although its worker sends heartbeats.</summary>
    public bool IsHung => Worker?.HungShards?.Contains(Shard.Id) == true;

    /// <summary>Whether a move has added the replica to the group, and it has not caught up yet.</summary>
    public bool IsCatchingUp => IsMoveTarget && Shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp };

    /// <summary>Whether the replica is one of the group's initial members.</summary>
    public bool IsInitialMember => Shard.BootstrapMembers.AsSpan().Contains(WorkerId);

    /// <summary>The leader that the replica named in its last heartbeat; 0 for none.</summary>
    public ulong LeaderView
    {
        get
        {
            if (Shard.LeaderViews.IsEmpty)
            {
                return 0;
            }

            var position = Shard.IndexOfMember(WorkerId);
            return position >= 0 ? Shard.LeaderViews[position] : 0;
        }
    }

    /// <summary>Whether the replica named itself as the leader in its last heartbeat.</summary>
    public bool ClaimsToLead => LeaderView == WorkerId;

    /// <summary>The log index of the last write that the replica applied; 0 if it is unknown.</summary>
    public ulong AppliedIndex => ReplicaIndexes.Find(Worker?.Indexes, Shard.Id);

    /// <summary>The highest index that the replica is known to have applied, even before a recent restart.</summary>
    public ulong HighestAppliedIndex => Math.Max(AppliedIndex, ReplicaIndexes.Find(Worker?.EarlierIndexes, Shard.Id));

    /// <summary>
    /// The number of vectors that the replica reported; null if it reports none. From feature level 4 on, a count of 0
    /// is returned as null too, because protocol buffers send a missing count as 0.
    /// </summary>
    public long? VectorCount
    {
        get
        {
            var count = Worker?.CountVectors(Shard.Id);
            if (State.FeatureLevel < FeatureLevels.ProvenRemovals)
            {
                return count;
            }

            return count is > 0 ? count : null;
        }
    }

    /// <summary>Why the copy may not hold all vectors. A lost disk is not among the reasons.</summary>
    public CopyReason Reason
    {
        get
        {
            if (State.FeatureLevel < FeatureLevels.CopyReasons)
            {
                // Level4Records derives the reason from the lists of the earlier levels.
                return this.DerivedReason;
            }

            if (Shard.FindRecord(WorkerId) is { } record)
            {
                return record.Reason;
            }

            // A worker that is not a member yet would join late.
            var isMember = Shard.IndexOfMember(WorkerId) >= 0;
            return isMember ? CopyReason.None : CopyReason.Late;
        }
    }

    // False if the operator has set trust_replicas, or the feature level predates proofs. Only a lost disk or a scrub's
    // mark then counts against a copy.
    private bool IsProofRequired => CopyProof.IsRequired(State);

    /// <summary>Whether the replica holds all vectors of its shard, as far as the driver can tell.</summary>
    public CopyHealth Copy
    {
        get
        {
            if (IsDiskLost || IsMarked)
            {
                return CopyHealth.Incomplete;
            }

            var mayLackVectors = IsProofRequired && Reason > CopyReason.Doubt;
            return mayLackVectors ? CopyHealth.Unverified : CopyHealth.Complete;
        }
    }

    /// <summary>
    /// Whether there is evidence that the copy is incomplete: a <see cref="Reason"/> stronger than a doubt, or a lost
    /// disk. If no proof is required, as with <c>trust_replicas</c>, only a scrub's mark or a lost disk counts.
    /// </summary>
    public bool HasEvidence => Copy != CopyHealth.Complete;

    /// <summary>Whether routes may use the copy. A doubt does not prevent that.</summary>
    public bool IsComplete => !HasEvidence && !AwaitsLegacyRestartCheck;

    // Only below feature level 5: after a restart, routes avoid the copy until the driver knows which writes it missed.
    private bool AwaitsLegacyRestartCheck => this.HasJustRestarted && IsProofRequired;

    /// <summary>
    /// Whether there is not even a doubt about the copy. Removals rely only on such replicas. If no proof is required,
    /// as with <c>trust_replicas</c>, every complete copy counts as proven.
    /// </summary>
    public bool IsProven => IsComplete && !AwaitsProof;

    private bool AwaitsProof => Reason != CopyReason.None && IsProofRequired;

    /// <summary>Whether a move added the replica, and it was never proven.</summary>
    public bool IsNewcomer => Shard.Newcomers?.Contains(WorkerId) == true;

    /// <summary>Whether the worker's disk is lost or replaced.</summary>
    public bool IsDiskLost => Worker is null || Worker.IsRetired;

    /// <summary>Whether a scrub found that the copy lacks vectors or is stale.</summary>
    public bool IsMarked => Shard.FindRecord(WorkerId) is { Reason: >= CopyReason.Stale } || HasLegacyMark;

    // Below feature level 5, marks are kept in a list of their own.
    private bool HasLegacyMark => Shard.MarkedCopies?.Contains(WorkerId) == true;

    /// <summary>Whether the copy is marked, but had at least 90 % of its last sample right.</summary>
    public bool IsNearlyComplete => !IsDiskLost && Shard.FindRecord(WorkerId) is { HeldMost: true };

    /// <summary>Whether a scrub found that searches miss many of the vectors that the replica stores.</summary>
    public bool HasPoorIndex => Shard.PoorIndexes?.Contains(WorkerId) == true;

    /// <summary>
    /// Whether the replica of a new shard has probably started since its worker's last heartbeat. One replica may report
    /// the first leader several seconds before the others report that they run.
    /// </summary>
    internal bool IsStarting =>
        this is { Health: ReplicaHealth.Stopped, IsInitialMember: true, HighestAppliedIndex: 0 }
        && State.IsNew(Shard)
        && !HasWorkerTriedToStartShard;

    // A worker gets all shards of a new collection together. So if it runs the shard before or after this shard in its
    // list, it has already tried to start this shard too.
    private bool HasWorkerTriedToStartShard =>
        RunsShardOfSameCollection(offset: -1) || RunsShardOfSameCollection(offset: 1);

    private bool RunsShardOfSameCollection(int offset)
    {
        var position = Worker!.Shards.IndexOf(Shard.Id) + offset;
        if (position < 0 || position >= Worker.Shards.Count)
        {
            return false;
        }

        return State.FindShard(Worker.Shards[position]) is { } adjacent
            && adjacent.Collection == Shard.Collection
            && !State.GetReplica(adjacent, Worker).IsStopped;
    }

    /// <summary>
    /// Whether the worker has run without a restart since the shard was created. After a restore or import, which the
    /// raised epoch reveals, this is unknown and the result is false.
    /// </summary>
    internal bool HasRunSinceCreation
    {
        get
        {
            var wasRestoredOrImported = Shard.Epoch >= EpochBump.Increment;
            if (wasRestoredOrImported || Worker is null)
            {
                return false;
            }

            var collection = State.FindCollection(Shard.Collection);
            return collection is not null && Worker.RegisteredUnixMs <= collection.CreatedUnixMs;
        }
    }

    /// <summary>
    /// Whether the replica is the target of the current move, and every snapshot sent to it had all vectors.
    /// </summary>
    internal bool WasSentFullSnapshots =>
        IsMoveTarget && Worker is { HasFullSnapshots: true } && Shard.Move is { SentVectors: true };

    /// <summary>When a silent or stopped replica will count as dead if nothing changes, by the cluster clock.</summary>
    internal long DeathDeadlineUnixMs
    {
        get
        {
            // On a serving worker the replica is stopped. Otherwise it is silent, and dies when its worker is down.
            var timeoutUnixMs = Worker!.IsServing
                ? GetStoppedDeadlineUnixMs(Worker)
                : Worker.LastHeartbeatUnixMs + State.Settings.EffectiveDownAfterMs;
            return Math.Max(Worker.MaintenanceUntilUnixMs, timeoutUnixMs);
        }
    }

    private bool IsMoveTarget => Shard.Move is { } move && move.TargetId == WorkerId;
}
