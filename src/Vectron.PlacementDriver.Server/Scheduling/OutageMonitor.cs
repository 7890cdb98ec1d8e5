using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: proposes the entries that <see cref="OutagePlanner"/> finds missing.</summary>
internal sealed class OutageMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // In a wide outage a check reads many shards. The pause is this many times as long, so it takes 1% of a core.
    private const int PauseFactor = 100;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    private Queue<Command> pending = [];
    private (long Term, long AppliedIndex) lastChecked;
    private long lastCheckTimestamp;
    private TimeSpan pause;

    /// <inheritdoc/>
    public bool RunsInBackground => true;

    /// <inheritdoc/>
    public bool HasMoreWork => pending.Count > 0;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var (status, state) = (replication.Status, replication.Current);
        if (status is not { Role: RaftRole.Leader, WaitingFor: "" })
        {
            return null;
        }

        var isDue = pending.Count == 0
            && state.AppliedIndex != lastChecked.AppliedIndex
            && time.GetElapsedTime(lastCheckTimestamp) >= pause;
        if (isDue || status.Term != lastChecked.Term)
        {
            var startTimestamp = time.GetTimestamp();
            pending = new Queue<Command>(OutagePlanner.Plan(state));
            var pauseTicks = time.GetElapsedTime(startTimestamp).Ticks * PauseFactor;
            pause = TimeSpan.FromTicks(Math.Clamp(pauseTicks, MinPause.Ticks, MaxPause.Ticks));
            lastChecked = (status.Term, state.AppliedIndex);
            lastCheckTimestamp = time.GetTimestamp();
        }

        return pending.TryDequeue(out var command) ? command : null;
    }

    /// <inheritdoc/>
    public void OnProposalFailed() => lastChecked = default;
}
