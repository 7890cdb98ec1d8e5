using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: finds workers and rerankers that have been silent for too long.</summary>
internal sealed class LivenessMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // Each check scans all workers. A delay of one second does not matter for a timeout of half a minute.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private const int CommandKinds = 4;

    private readonly ObservationPeriod observationPeriod = new(replication, time);
    private int turn;

    /// <inheritdoc/>
    public Command? Next() => observationPeriod.TryCheck(Period) ? FindSilent(replication.Current, observationPeriod.NowUnixMs, observationPeriod.SinceUnixMs) : null;

    // Each check yields at most one command. The kinds of command take turns, so that a flapping worker cannot delay
    // the detection of a worker that is down.
    private Command? FindSilent(PlacementSnapshot snapshot, long now, long since)
    {
        for (var i = 0; i < CommandKinds; i++)
        {
            turn = (turn + 1) % CommandKinds;
            if (Find(turn, snapshot, now, since) is { } command)
            {
                return command;
            }
        }

        return null;
    }

    private Command? Find(int kind, PlacementSnapshot snapshot, long now, long since)
    {
        switch (kind)
        {
            case 0:
                var silent = replication.Beats.FilterStillSilent(snapshot, LivenessCheck.FindSilent(snapshot, now, since));
                return silent.IsEmpty ? null : new MarkWorkersUnhealthy(silent);
            case 1:
                var down = replication.Beats.FilterStillSilent(snapshot, LivenessCheck.FindDown(snapshot, now, since));
                return down.IsEmpty ? null : new MarkWorkersDown(down);
            case 2:
                var forgettable = LivenessCheck.FindForgettable(snapshot, now, since);
                return forgettable.IsEmpty ? null : new ForgetWorkers(forgettable);
            default:
                var rerankers = RerankerLivenessCheck.FindSilent(snapshot, now, since);
                return rerankers.IsEmpty ? null : new MarkRerankersSilent(rerankers);
        }
    }
}
