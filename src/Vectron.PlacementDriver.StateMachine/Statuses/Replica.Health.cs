using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

// Whether the replica runs and takes part in its group.
public readonly partial struct Replica
{
    private const long DrainPatienceMs = 60_000;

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
        var isRetained = worker.IsInMaintenance && State.FeatureLevel >= Level2.RetainReplicasInMaintenance;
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

    /// <summary>When a silent or stopped replica will count as dead if nothing changes, by the cluster clock.</summary>
    internal long DeathDeadlineUnixMs
    {
        get
        {
            // On a serving worker the replica is stopped. Otherwise it is silent, and dies when its worker is down.
            var timeoutUnixMs = Worker!.IsServing
                ? GetStoppedDeadlineUnixMs(Worker)
                : Worker.LastHeartbeatUnixMs + DownTimeout.GetMs(State, Worker);
            return Math.Max(Worker.MaintenanceUntilUnixMs, timeoutUnixMs);
        }
    }

    /// <summary>When a stopped replica will count as dead, however often its worker restarts.</summary>
    /// <remarks>
    /// Restarts delay the deadline up to twice the down timeout, and only a heartbeat shows that it has passed. A
    /// worker that falls silent just before then must still be marked down.
    /// </remarks>
    internal long LatestDeathUnixMs =>
        StoppedSinceUnixMs + (2 * State.Settings.DownAfterMs) + State.Settings.EffectiveDownAfterMs;

    /// <summary>
    /// Like <see cref="Health"/>, but assumes that a replica runs if it claims to lead, or if its shard is so new that
    /// no leader was ever reported. Routes and reports may rely on that. Membership changes may not.
    /// </summary>
    public ReplicaHealth ExpectedHealth => Worker is { IsServing: true } && RunsOrIsAssumedTo ? RunningHealth : Health;

    private bool RunsOrIsAssumedTo => !IsStopped || !Shard.Bootstrapped || ClaimsToLead;

    /// <summary>
    /// Whether the replica runs. Unless it is a learner, it counts towards the majority of its group.
    /// </summary>
    public bool IsLive => Health.Allows(Permission.Vote);

    /// <summary>Whether the replica must be replaced: its health is <see cref="ReplicaHealth.Dead"/>.</summary>
    public bool IsDead => Health.Allows(Permission.Remove);

    /// <summary>
    /// Whether the replica is known to work with its group: it is live, its worker is not suspect, and its last report
    /// named a leader. A replica that still opens its data, or is cut off, is live but takes no part.
    /// </summary>
    public bool TakesPart => IsLive && !Worker!.IsSuspect && LeaderView != 0;

    /// <summary>
    /// Since when the replica's reports have named no leader, by the cluster clock; null if the last one did.
    /// </summary>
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

    /// <summary>
    /// Whether the replica runs, but has been outside its group for as long as a silent one takes to die. Nothing
    /// replaces it unasked, because the cause may be a whole zone's network.
    /// </summary>
    public bool IsStranded => StaysOutside && TimeOutsideMs >= State.Settings.EffectiveDownAfterMs;

    /// <summary>For how long the worker's present process has named no leader for the shard; else 0.</summary>
    internal long TimeOutsideMs => OutsideSinceUnixMs is { } sinceUnixMs && Worker is not null
        ? Worker.LastHeartbeatUnixMs - Math.Max(sinceUnixMs, Worker.RegisteredUnixMs)
        : 0;

    /// <summary>Whether the group does without the replica, so that a move removes it before it adds another.</summary>
    internal bool IsAbsent =>
        !IsLive || (State.FeatureLevel >= Level14.AbsentSources && (IsStranded || IsCutOffWhileDraining));

    /// <summary>Whether a draining worker keeps restarting, so that its replica may neither open nor die.</summary>
    internal bool LoopsWhileDraining => Worker is { IsDraining: true } && Worker.IsUnstableAt(State.ClockUnixMs);

    /// <summary>Whether the replica has named no leader since just after its worker's restart.</summary>
    internal bool IsOutsideSinceRestart =>
        !HasWorkerRunSinceCreation && OutsideSinceUnixMs - Worker!.RegisteredUnixMs <= State.Settings.UnhealthyAfterMs;

    // The operator has given this worker up, so a drain waits only for as long as a short fault lasts.
    private bool IsCutOffWhileDraining =>
        StaysOutside && Worker!.IsDraining && TimeOutsideMs >= DrainPatienceMs && !IsOutsideSinceRestart;

    /// <summary>
    /// Whether the replica of a new shard has probably started since its worker's last heartbeat. One replica may
    /// report the first leader several seconds before the others report that they run.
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
}
