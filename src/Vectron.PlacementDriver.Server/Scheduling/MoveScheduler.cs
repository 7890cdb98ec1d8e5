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
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // Loads change slowly, and computing them scans every replica.
    private static readonly TimeSpan LoadRefreshInterval = TimeSpan.FromSeconds(10);

    // The Raft term in which this node leads; 0 while it is not the leader.
    private long term;
    private long leaderSinceTimestamp;
    private long lastCheckTimestamp;
    private long lastPlannedRevision = -1;
    private long loadsComputedTimestamp;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var status = replication.Status;
        if (status.Role != RaftRole.Leader)
        {
            term = 0;
            return null;
        }

        // A different term means that this node has just become the leader.
        if (term != status.Term)
        {
            (term, leaderSinceTimestamp, lastCheckTimestamp) = (status.Term, time.GetTimestamp(), time.GetTimestamp());
            return null;
        }

        var snapshot = replication.Current;
        if (snapshot.Freeze is not null
            || time.GetElapsedTime(leaderSinceTimestamp) < TimeSpan.FromMilliseconds(snapshot.Settings.UnhealthyAfterMs)
            || time.GetElapsedTime(lastCheckTimestamp) < CheckInterval)
        {
            return null;
        }

        lastCheckTimestamp = time.GetTimestamp();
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

        return Plan(snapshot);
    }

    private Command? Plan(PlacementSnapshot snapshot)
    {
        if (lastPlannedRevision == snapshot.Revision)
        {
            return null;
        }

        lastPlannedRevision = snapshot.Revision;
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

        var preferredLeaders = LeaderPlanner.Plan(snapshot, loads);
        return preferredLeaders.IsEmpty ? null : new PreferLeaders(preferredLeaders);
    }

    // Returns null if it is too early to recompute the loads. The caller then skips leader balancing, because balancing
    // by leader count alone would undo the earlier load-based balancing.
    private LoadMap? ComputeLoadsIfDue(PlacementSnapshot snapshot)
    {
        if (time.GetElapsedTime(loadsComputedTimestamp) < LoadRefreshInterval)
        {
            return null;
        }

        loadsComputedTimestamp = time.GetTimestamp();
        return LoadMap.Of(snapshot);
    }
}
