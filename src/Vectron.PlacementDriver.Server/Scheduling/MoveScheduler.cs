using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: reviews overdue moves and plans new moves. A new leader first waits long enough to notice silent
/// workers, so that it does not plan with stale health data.
/// </summary>
/// <remarks>
/// Planning reads one snapshot and runs concurrently with the state machine. Each proposal includes the epochs that it
/// is based on, and is checked again when it is applied.
/// </remarks>
internal sealed class MoveScheduler(
    IReplicationHost replication, GrowthGuard growth, TimeProvider time, PlacementDriverOptions? options = null)
    : IScheduledTask
{
    // A search for balancing moves scans every shard. If it finds none, balancing rests for a time that grows with the
    // number of shards. Repairs, drains and other urgent moves are still planned at each check, and some changes
    // end the rest.
    private const int ShardsPerSecondOfRest = 1_000;
    private const int MaxRestSeconds = 60;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // Loads change slowly, and computing them scans every replica. So only one plan per interval considers loads.
    private static readonly TimeSpan LoadPlanInterval = TimeSpan.FromSeconds(10);

    // The Raft term in which this node leads; 0 while it is not the leader.
    private long term;
    private long leaderSinceTimestamp;
    private long lastCheckTimestamp;
    private long? lastPlannedRevision;
    private long? lastLoadPlanTimestamp;
    private long? restStartTimestamp;
    private bool areLoadsBalanced;
    private PlacementSnapshot? lastCheckedState;

    /// <inheritdoc/>
    public bool RunsInBackground => true;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var status = replication.Status;
        if (status.Role != RaftRole.Leader)
        {
            term = 0;
            lastCheckedState = null;
            restStartTimestamp = null;
            return null;
        }

        var hasJustBecomeLeader = term != status.Term;
        if (hasJustBecomeLeader)
        {
            term = status.Term;
            leaderSinceTimestamp = time.GetTimestamp();
            lastCheckTimestamp = time.GetTimestamp();
            return null;
        }

        var snapshot = replication.Current;
        if (snapshot.Freeze is not null || !IsCheckDue(snapshot))
        {
            return null;
        }

        lastCheckTimestamp = time.GetTimestamp();
        EndRestAfterUrgentChanges(snapshot);
        return FindCommandForStuckShards(snapshot) ?? PlanIfStateChanged(snapshot);
    }

    private bool IsCheckDue(PlacementSnapshot snapshot)
    {
        var timeToNoticeSilentWorkers = TimeSpan.FromMilliseconds(snapshot.Settings.UnhealthyAfterMs);
        var hasLedLongEnough = time.GetElapsedTime(leaderSinceTimestamp) >= timeToNoticeSilentWorkers;
        return hasLedLongEnough && time.GetElapsedTime(lastCheckTimestamp) >= CheckInterval;
    }

    private void EndRestAfterUrgentChanges(PlacementSnapshot snapshot)
    {
        var before = lastCheckedState ?? snapshot;
        lastCheckedState = snapshot;
        var mayRest = areLoadsBalanced && snapshot.Shards.Count >= ShardsPerSecondOfRest;
        if (!mayRest || !UrgentChanges.ExistBetween(before, snapshot))
        {
            return;
        }

        // Splits and leader transfers need a plan with loads, so that one must not wait either.
        restStartTimestamp = null;
        lastLoadPlanTimestamp = null;
        areLoadsBalanced = false;
    }

    private Command? FindCommandForStuckShards(PlacementSnapshot snapshot)
    {
        var now = replication.NowUnixMs;
        var overdueMoves = MoveTimeouts.FindShardsToReview(snapshot, now);
        if (!overdueMoves.IsEmpty)
        {
            return new ReviewMoves(overdueMoves);
        }

        var overdueReshapes = ReshapeReview.FindReshapesToAbort(snapshot, now);
        if (!overdueReshapes.IsEmpty)
        {
            return new ReviewReshapes(overdueReshapes);
        }

        // Shards that hold no data and can never elect a leader are replaced with new shards.
        var replaceableShards = ShardBootstrap.FindReplaceableShards(snapshot);
        if (!replaceableShards.IsEmpty && snapshot.MaySchedule(SchedulingKind.Repair))
        {
            return new ReplaceUnledShards(replaceableShards);
        }

        return null;
    }

    private Command? PlanIfStateChanged(PlacementSnapshot snapshot)
    {
        if (lastPlannedRevision == snapshot.Revision)
        {
            return null;
        }

        if (IsBalancingResting(snapshot))
        {
            var moves = MovePlanner.PlanUrgentMoves(snapshot);
            return moves.IsEmpty ? null : new StartMoves(moves);
        }

        lastPlannedRevision = snapshot.Revision;
        var command = PlanEverything(snapshot);

        // Moves in progress may be all that holds back further balancing.
        var isBalanced = command is null && areLoadsBalanced && snapshot.MovingShards.IsEmpty;
        restStartTimestamp = isBalanced ? lastCheckTimestamp : null;
        return command;
    }

    private bool IsBalancingResting(PlacementSnapshot snapshot)
    {
        var restSeconds = Math.Min(snapshot.Shards.Count / ShardsPerSecondOfRest, MaxRestSeconds);
        return restStartTimestamp is { } start
            && time.GetElapsedTime(start).TotalSeconds < restSeconds
            && snapshot.Collections.Values.All(collection => collection.Split is null);
    }

    private Command? PlanEverything(PlacementSnapshot snapshot)
    {
        if (PlanRequestedSplits(snapshot) is { } splits)
        {
            return MovePlanner.PlanUrgentMoves(snapshot) is [_, ..] moves ? new StartMoves(moves) : splits;
        }

        var isLoadPlanDue = lastLoadPlanTimestamp is not { } last || time.GetElapsedTime(last) >= LoadPlanInterval;
        if (isLoadPlanDue)
        {
            lastLoadPlanTimestamp = time.GetTimestamp();
            var loads = LoadMap.Of(snapshot);
            var command = PlanMoves(snapshot, loads)
                ?? (Command?)PlanReshapes(snapshot, loads)
                ?? PlanLeaders(snapshot, loads);
            areLoadsBalanced = command is null;
            return command;
        }

        // Without loads, plan only moves. Leaders would be balanced by count alone, which undoes the balancing by load.
        return PlanMoves(snapshot, LoadMap.None);
    }

    private static StartMoves? PlanMoves(PlacementSnapshot snapshot, LoadMap loads)
    {
        var moves = MovePlanner.Plan(snapshot, loads);
        return moves.IsEmpty ? null : new StartMoves(moves);
    }

    // Balancing can go on for hours, so these come before it. Without loads, no threshold asks for anything.
    private StartReshapes? PlanRequestedSplits(PlacementSnapshot snapshot) =>
        snapshot.Collections.Values.Any(collection => collection.Split is not null)
            ? PlanReshapes(snapshot, LoadMap.None)
            : null;

    private StartReshapes? PlanReshapes(PlacementSnapshot snapshot, LoadMap loads)
    {
        var reshapes = ReshapePlanner.Plan(snapshot, loads, allowsSplits: growth.AllowsGrowth);
        var takesBackups = options?.BackupDirectory is not null;
        return reshapes.IsEmpty ? null : new StartReshapes(reshapes) { TakesBackups = takesBackups ? true : null };
    }

    private static PreferLeaders? PlanLeaders(PlacementSnapshot snapshot, LoadMap loads)
    {
        var preferredLeaders = LeaderPlanner.Plan(snapshot, loads);
        return preferredLeaders.IsEmpty ? null : new PreferLeaders(preferredLeaders);
    }
}
