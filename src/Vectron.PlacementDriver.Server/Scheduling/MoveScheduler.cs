using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: reviews overdue moves and plans new moves. A new leader first waits long enough to notice silent
/// workers, so that it does not plan with stale health data.
/// </summary>
/// <remarks>
/// Planning reads one snapshot and runs concurrently with the state machine. Each proposal includes the epochs that it
/// is based on, and is checked again when it is applied.
/// </remarks>
internal sealed class MoveScheduler(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // Loads change slowly, and computing them scans every replica.
    private static readonly TimeSpan LoadPeriod = TimeSpan.FromSeconds(10);

    private long term;
    private long leaderSince;
    private long lastCheck;
    private long plannedRevision = -1;
    private long loadsComputedAt;

    /// <inheritdoc/>
    public Command? Next()
    {
        var status = replication.Status;
        if (status.Role != RaftRole.Leader)
        {
            term = 0;
            return null;
        }

        if (term != status.Term)
        {
            (term, leaderSince, lastCheck) = (status.Term, time.GetTimestamp(), time.GetTimestamp());
            return null;
        }

        var snapshot = replication.Current;
        if (snapshot.Freeze is not null
            || time.GetElapsedTime(leaderSince) < TimeSpan.FromMilliseconds(snapshot.Settings.UnhealthyAfterMs)
            || time.GetElapsedTime(lastCheck) < Period)
        {
            return null;
        }

        lastCheck = time.GetTimestamp();
        var now = replication.NowUnixMs;
        var due = MoveTimeouts.FindDue(snapshot, now);
        if (!due.IsEmpty)
        {
            return new ReviewMoves(due);
        }

        var stuck = ReshapeReview.FindDue(snapshot, now);
        if (!stuck.IsEmpty)
        {
            return new ReviewReshapes(stuck);
        }

        var replaceableShards = ShardBootstrap.FindReplaceableShards(snapshot);
        return replaceableShards.IsEmpty || !snapshot.MaySchedule(SchedulingKind.Repair) ? Plan(snapshot) : new ReplaceUnledShards(replaceableShards);
    }

    private Command? Plan(PlacementSnapshot snapshot)
    {
        if (plannedRevision == snapshot.Revision)
        {
            return null;
        }

        plannedRevision = snapshot.Revision;
        var loads = ComputeLoadsIfDue(snapshot);
        var moves = MovePlanner.Plan(snapshot, loads ?? LoadMap.None);
        if (!moves.IsEmpty)
        {
            return new StartMoves(moves);
        }

        if (loads is null)
        {
            return null;
        }

        var reshapes = ReshapePlanner.Plan(snapshot, loads);
        if (!reshapes.IsEmpty)
        {
            return new StartReshapes(reshapes);
        }

        var leaders = LeaderPlanner.Plan(snapshot, loads);
        return leaders.IsEmpty ? null : new PreferLeaders(leaders);
    }

    // Returns null if the loads are not due yet. Leader balancing is then skipped too, because balancing by count alone
    // would undo the balance by load.
    private LoadMap? ComputeLoadsIfDue(PlacementSnapshot snapshot)
    {
        if (time.GetElapsedTime(loadsComputedAt) < LoadPeriod)
        {
            return null;
        }

        loadsComputedAt = time.GetTimestamp();
        return LoadMap.Of(snapshot);
    }
}
