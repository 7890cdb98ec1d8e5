using Vectron.PlacementDriver.Planning.Rerankers;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: finds the workers and rerankers that are silent for too long, or are to be retired.
/// </summary>
internal sealed class LivenessMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // Each check scans all workers, so check only once per second. This delay is small compared with the heartbeat
    // timeout of half a minute.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private static readonly CommandKind[] CommandKinds = Enum.GetValues<CommandKind>();

    private readonly ObservationPeriod observationPeriod = new(replication, time);
    private int currentKindIndex;

    private enum CommandKind
    {
        MarkWorkersUnhealthy,
        MarkWorkersDown,
        ForgetWorkers,
        RetireDrainedWorkers,
        MarkRerankersSilent,
    }

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var isCheckDue = observationPeriod.TryBeginCheck(CheckInterval);
        if (!isCheckDue)
        {
            return null;
        }

        // Each check yields at most one command. The kinds of command take turns, so that a flapping worker cannot
        // delay the detection of a worker that is down.
        var snapshot = replication.Current;
        for (var i = 0; i < CommandKinds.Length; i++)
        {
            currentKindIndex = (currentKindIndex + 1) % CommandKinds.Length;
            if (FindCommand(CommandKinds[currentKindIndex], snapshot) is { } command)
            {
                return command;
            }
        }

        return null;
    }

    private Command? FindCommand(CommandKind kind, PlacementSnapshot snapshot)
    {
        var untilUnixMs = observationPeriod.HeardUntilUnixMs;
        var observedSinceUnixMs = observationPeriod.SinceUnixMs;
        switch (kind)
        {
            case CommandKind.MarkWorkersUnhealthy:
                var seeminglySilent = LivenessCheck.FindSilent(snapshot, untilUnixMs, observedSinceUnixMs);
                var silent = replication.BufferedHeartbeats.FilterStillSilent(snapshot, seeminglySilent);
                return silent.IsEmpty ? null : new MarkWorkersUnhealthy(silent);
            case CommandKind.MarkWorkersDown:
                var seeminglyDown = LivenessCheck.FindDown(snapshot, untilUnixMs, observedSinceUnixMs);
                var down = replication.BufferedHeartbeats.FilterStillSilent(snapshot, seeminglyDown);
                return down.IsEmpty ? null : new MarkWorkersDown(down);
            case CommandKind.ForgetWorkers:
                var forgettable = LivenessCheck.FindForgettable(snapshot, untilUnixMs, observedSinceUnixMs);
                return forgettable.IsEmpty ? null : new ForgetWorkers(forgettable);
            case CommandKind.RetireDrainedWorkers:
                return RetireDrainedWorkers.IsDue(snapshot) ? new RetireDrainedWorkers() : null;
            case CommandKind.MarkRerankersSilent:
            default:
                var silentRerankers = RerankerLivenessCheck.FindSilent(snapshot, untilUnixMs, observedSinceUnixMs);
                return silentRerankers.IsEmpty ? null : new MarkRerankersSilent(silentRerankers);
        }
    }
}
