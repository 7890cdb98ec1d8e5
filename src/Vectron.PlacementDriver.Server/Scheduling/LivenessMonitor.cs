using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: finds workers and rerankers that have been silent for too long.</summary>
internal sealed class LivenessMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // Each check scans all workers, so check only once per second. This delay is small compared with the heartbeat
    // timeout of half a minute.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private const int CommandKindCount = 4;

    private readonly ObservationPeriod observationPeriod = new(replication, time);
    private int currentKind;

    /// <inheritdoc/>
    public Command? GetNextCommand() => observationPeriod.TryCheck(CheckInterval)
        ? FindNextCommand(replication.Current, observationPeriod.NowUnixMs, observationPeriod.SinceUnixMs)
        : null;

    // Each check yields at most one command. The kinds of command take turns, so that a flapping worker cannot delay
    // the detection of a worker that is down.
    private Command? FindNextCommand(PlacementSnapshot snapshot, long nowUnixMs, long observedSinceUnixMs)
    {
        for (var i = 0; i < CommandKindCount; i++)
        {
            currentKind = (currentKind + 1) % CommandKindCount;
            if (FindCommandOfKind(currentKind, snapshot, nowUnixMs, observedSinceUnixMs) is { } command)
            {
                return command;
            }
        }

        return null;
    }

    private Command? FindCommandOfKind(int kind, PlacementSnapshot snapshot, long nowUnixMs, long observedSinceUnixMs)
    {
        switch (kind)
        {
            case 0:
                var silent = replication.BufferedHeartbeats.FilterStillSilent(snapshot, LivenessCheck.FindSilent(snapshot, nowUnixMs, observedSinceUnixMs));
                return silent.IsEmpty ? null : new MarkWorkersUnhealthy(silent);
            case 1:
                var down = replication.BufferedHeartbeats.FilterStillSilent(snapshot, LivenessCheck.FindDown(snapshot, nowUnixMs, observedSinceUnixMs));
                return down.IsEmpty ? null : new MarkWorkersDown(down);
            case 2:
                var forgettable = LivenessCheck.FindForgettable(snapshot, nowUnixMs, observedSinceUnixMs);
                return forgettable.IsEmpty ? null : new ForgetWorkers(forgettable);
            default:
                var silentRerankers = RerankerLivenessCheck.FindSilent(snapshot, nowUnixMs, observedSinceUnixMs);
                return silentRerankers.IsEmpty ? null : new MarkRerankersSilent(silentRerankers);
        }
    }
}
