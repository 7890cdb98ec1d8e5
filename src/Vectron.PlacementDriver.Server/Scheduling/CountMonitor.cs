using System.Collections.Concurrent;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: has a <see cref="CountComparison"/> look at the workers' latest vector counts.</summary>
internal sealed class CountMonitor : IScheduledTask
{
    // Each worker sends at least one heartbeat in this time.
    private static readonly TimeSpan RoundInterval = TimeSpan.FromSeconds(10);

    private readonly IReplicationHost replication;
    private readonly ObservationPeriod observationPeriod;
    private readonly CountComparison comparison = new();

    // Each worker's latest heartbeat with counts, if it came since the last round.
    private ConcurrentDictionary<ulong, RecordHeartbeat> heartbeats = new();

    public CountMonitor(IReplicationHost replication, TimeProvider time)
    {
        this.replication = replication;
        observationPeriod = new ObservationPeriod(replication, time);
        replication.BufferedHeartbeats.Received += Remember;
    }

    /// <inheritdoc/>
    public bool RunsInBackground => true;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        if (!observationPeriod.TryBeginCheck(RoundInterval) || heartbeats.IsEmpty)
        {
            return null;
        }

        var round = Interlocked.Exchange(ref heartbeats, new()).Values;
        var state = replication.Current;
        if (state.Freeze is not null)
        {
            return null;
        }

        var changes = comparison.Compare(state, round);
        return changes.IsEmpty ? null : new RecordComparedCounts(changes);
    }

    // Unknown senders are left out, so that they cannot fill the memory.
    private void Remember(RecordHeartbeat heartbeat)
    {
        if (!heartbeat.ShardLoads.IsDefaultOrEmpty
            && !heartbeat.Progress.IsDefault
            && replication.Current.FindWorker(heartbeat.WorkerId) is { IsSearchOnly: false })
        {
            heartbeats[heartbeat.WorkerId] = heartbeat;
        }
    }
}
