using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>
/// Everything that the state knows about one shard on one worker. The facts are stored in lists of <see cref="Shards.Shard"/>
/// and <see cref="Workers.Worker"/>; health, routes and moves read them through this view. It is not persisted.
/// </summary>
/// <remarks>
/// This file has the basic facts. Replica.Health.cs concludes from them whether the replica runs, Replica.Lag.cs
/// whether it is behind, and Replica.Copy.cs how far its copy can be trusted.
/// </remarks>
public readonly partial struct Replica
{
    internal Replica(IPlacementState state, Shard shard, ulong workerId, Worker? worker, int likelyPosition = 0)
    {
        State = state;
        Shard = shard;
        WorkerId = workerId;
        Worker = worker;
        LikelyPosition = likelyPosition;
    }

    /// <summary>The state that this view reads.</summary>
    public IPlacementState State { get; }

    /// <summary>The shard.</summary>
    public Shard Shard { get; }

    /// <summary>The worker's id.</summary>
    public ulong WorkerId { get; }

    /// <summary>The worker; null if it is no longer listed.</summary>
    public Worker? Worker { get; }

    /// <summary>Where the shard probably is in the worker's lists. A right guess saves a search.</summary>
    internal int LikelyPosition { get; }

    /// <summary>Whether the worker's last heartbeat lacked the shard.</summary>
    public bool IsStopped => StoppedSinceUnixMs != 0;

    /// <summary>When the worker's heartbeats began to lack the shard, by the cluster clock; 0 if it runs.</summary>
    public long StoppedSinceUnixMs => Worker?.GetStoppedSinceUnixMs(Shard.Id) ?? 0;

    /// <summary>Whether the replica does not answer calls, although its worker sends heartbeats.</summary>
    public bool IsHung => Worker?.HungShards?.Contains(Shard.Id) == true;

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
    public ulong AppliedIndex => ReplicaIndexes.Find(Worker?.Indexes, Shard.Id, LikelyPosition);

    /// <summary>
    /// Whether the replica's last heartbeat had an applied index. False if that is unknown: before the first heartbeat
    /// of the worker's process, and below <see cref="Level10.IndexedSnapshots"/>.
    /// </summary>
    internal bool ReportsIndex =>
        Worker?.UnreportedIndexes is { } unreported
        && unreported.AsSpan().BinarySearch(Shard.Id) < 0
        && AppliedIndex > 0;

    /// <summary>The highest index that the replica is known to have applied, even before a recent restart.</summary>
    public ulong HighestAppliedIndex => Math.Max(AppliedIndex, ReplicaIndexes.Find(Worker?.EarlierIndexes, Shard.Id));

    /// <summary>
    /// Whether the worker has not registered again since the shard's collection was created. The replica itself need
    /// not have started. False after a restore or import, because it is then unknown.
    /// </summary>
    internal bool HasWorkerRunSinceCreation
    {
        get
        {
            if (Shard.WasRestoredOrImported || Worker is null)
            {
                return false;
            }

            var collection = State.FindCollection(Shard.Collection);
            return collection is not null && Worker.RegisteredUnixMs <= collection.CreatedUnixMs;
        }
    }

    /// <summary>Whether the replica is one of the group's initial members. A founder's later replica is not.</summary>
    public bool IsInitialMember => Shard.BootstrapMembers.AsSpan().Contains(WorkerId) && !Shard.HasOwnNodeId(WorkerId);

    private bool IsMoveTarget => Shard.Move is { } move && move.TargetId == WorkerId;

    /// <summary>Whether a move has added the replica to the group, and it has not caught up yet.</summary>
    public bool IsCatchingUp => IsMoveTarget && Shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp };

    /// <summary>
    /// Whether the replica is the target of the current move, and every snapshot sent to it had all vectors.
    /// </summary>
    internal bool WasSentFullSnapshots =>
        IsMoveTarget && Worker is { HasFullSnapshots: true } && Shard.Move is { SentVectors: true };

    /// <summary>Whether a move is about to remove the replica, so that routes avoid it.</summary>
    public bool IsLeaving => Shard.Move is { UnroutedSinceUnixMs: not null } move && move.SourceId == WorkerId;

    /// <summary>Whether the replica has no vote, so that no majority counts it.</summary>
    public bool IsLearner => Shard.LearnerId == WorkerId;

    /// <summary>Whether a move added the replica, and it was never proven.</summary>
    public bool IsNewcomer => Shard.Newcomers?.Contains(WorkerId) == true;

    /// <summary>Whether the worker's disk is lost or replaced.</summary>
    public bool IsDiskLost => Worker is null || Worker.IsRetired;

    /// <summary>Whether a scrub found that the copy lacks vectors or is stale.</summary>
    public bool IsMarked => Shard.FindReasonRecord(WorkerId) is { Reason: >= CopyReason.Stale } || HasLegacyMark;

    /// <summary>Whether the copy's vector count has lastingly differed from that of a majority.</summary>
    public bool HasOutlyingCount => Shard.CountDifference?.FindOutlier(WorkerId) is not null;

    /// <summary>Whether a scrub or the counts have decided against the copy. The majority can be wrong.</summary>
    public bool IsOutvoted => IsMarked || HasOutlyingCount;

    // An old state keeps its marks in a list of their own, also while a restore converts it.
    private bool HasLegacyMark => Shard.MarkedCopies?.Contains(WorkerId) == true;

    /// <summary>
    /// Whether the copy has its disk, and its mark says that at least 90 % of its last sample was right. False for an
    /// unmarked copy, because only a mark records this.
    /// </summary>
    public bool IsNearlyComplete => !IsDiskLost && Shard.FindReasonRecord(WorkerId) is { HeldMost: true };

    /// <summary>Whether a scrub found that searches miss many of the vectors that the replica stores.</summary>
    public bool HasPoorIndex => Shard.PoorIndexes?.Contains(WorkerId) == true;

    /// <summary>The same replica in another version of its shard.</summary>
    internal Replica With(Shard shard) => new(State, shard, WorkerId, Worker, LikelyPosition);

    /// <summary>The same replica in another version of its worker.</summary>
    internal Replica With(Worker worker) => new(State, Shard, WorkerId, worker, LikelyPosition);
}
