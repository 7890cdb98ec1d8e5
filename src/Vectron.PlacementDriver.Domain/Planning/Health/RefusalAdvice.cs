using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>Adds or corrects advice in a refusal to create a collection, or to drain or remove a worker.</summary>
internal static class RefusalAdvice
{
    /// <summary>Returns the refusal with advice that fits the cluster.</summary>
    public static CommandOutcome Adapt(Command command, CommandOutcome refusal, PlacementSnapshot state)
    {
        if (refusal.Reason != RejectionReason.FailedPrecondition)
        {
            return refusal;
        }

        if (state.Freeze is not null)
        {
            // A frozen cluster gives the freeze as its reason, so advice about workers would not help.
            return refusal;
        }

        if (command is CreateCollection && state.Workers.Count == 0)
        {
            var nextStep = AdviseWithoutWorkers(state);
            return CommandOutcome.Rejected(refusal.Reason.Value, $"{refusal.Message}; {nextStep}");
        }

        var leavingWorker = command switch
        {
            DrainWorker drain => state.FindWorker(drain.WorkerId),
            RemoveWorker removal => state.FindWorker(removal.WorkerId),
            _ => null,
        };
        if (leavingWorker is null)
        {
            return refusal;
        }

        var message = RewordForLeavingWorker(state, command, leavingWorker, refusal.Message);
        return CommandOutcome.Rejected(refusal.Reason.Value, message);
    }

    private static string AdviseWithoutWorkers(PlacementSnapshot state)
    {
        // Either the driver has lost its state and must be restored, or the cluster is new and needs its first workers.
        var hasDriverLostItsState = LostState.IsEvident(state);
        return hasDriverLostItsState ? $"{LostState.Problem}; {LostState.Advice}" : ReplicaAdvice.FirstWorkers;
    }

    private static string RewordForLeavingWorker(
        PlacementSnapshot state, Command command, Worker worker, CodedMessage message)
    {
        var adviser = new ReplicaAdvice(state);
        var text = message.ToString();

        // CannotDrain advises adding a worker, and HoldsReplicas advises a drain. Both help only if replicas can move.
        var advisesMoves = message.Code is MessageCode.CannotDrain or MessageCode.HoldsReplicas;
        if (advisesMoves && ExplainIfUnmovable(state, adviser, worker) is { } drainObstacle)
        {
            text = command is RemoveWorker
                ? $"a worker that still holds replicas cannot be removed, and {drainObstacle}"
                : drainObstacle.ToString();
        }

        // The operator wants to give up this worker, so also warn if its replicas would get no complete replacements.
        return adviser.AppendObstacle(worker, text);
    }

    private static CodedMessage? ExplainIfUnmovable(PlacementSnapshot state, ReplicaAdvice adviser, Worker worker)
    {
        var shards = adviser.FindUnmovable(worker.Shards).ToArray();
        if (shards.Length == 0)
        {
            return null;
        }

        var example = shards[0];
        return BasicWorkers.FindObstacle(state, example) is { } obstacle
            ? MessageCode.CannotDrainBecause.With(worker.Id, obstacle)
            : MessageCode.CannotDrainCopies.With(worker.Id, shards.Length, worker.Shards.Count, example.Id);
    }
}
