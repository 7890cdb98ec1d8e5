using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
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

        var adviceToWait = command is DrainWorker ? AdviseWaitingForNewShards(state, leavingWorker) : null;
        var message = adviceToWait ?? RewordForLeavingWorker(state, command, leavingWorker, refusal.Message);
        return CommandOutcome.Rejected(refusal.Reason.Value, message);
    }

    private static string AdviseWithoutWorkers(PlacementSnapshot state)
    {
        // Either the driver has lost its state and must be restored, or the cluster is new and needs its first workers.
        var hasDriverLostItsState = LostState.IsEvident(state);
        return hasDriverLostItsState ? $"{LostState.Problem}; {LostState.Advice}" : ReplicaAdvice.FirstWorkers;
    }

    // Returns null unless the drain will be accepted once the worker's new shards have started.
    private static string? AdviseWaitingForNewShards(PlacementSnapshot state, Worker worker)
    {
        var startingIds = worker.Shards.Where(id => IsAboutToStart(state, state.Shards[id])).ToImmutableSortedSet();
        if (startingIds.IsEmpty)
        {
            return null;
        }

        var started = HypotheticalState.WithStartedShards(state, startingIds);
        var draft = new PlacementDraft(started, started.ClockUnixMs);
        if (DrainCheck.FindObstacle(draft, started.Workers[worker.Id]) is not null)
        {
            return null;
        }

        var advice = InvariantText.Of($"worker '{worker.Id}' cannot be drained yet: ")
            + $"{Wording.FormatShards(startingIds, "is", "are")} new and still starting. "
            + "Wait a few seconds, and try again";
        return new ReplicaAdvice(state).WouldNewReplicasBeComplete(startingIds)
            ? advice
            : $"{advice} before vectors are written: without full_snapshots, new replicas start empty. "
                + EnglishMessages.EmptyReplicaAdvice;
    }

    // A worker that has not shown its protocol yet may turn out to be a basic one, whose shards never move.
    private static bool IsAboutToStart(PlacementSnapshot state, Shard shard) =>
        shard is { Bootstrapped: false, Retiring: false, IsForming: false }
        && state.IsNew(shard)
        && shard.Replicas.Select(id => state.Workers[id]).All(host => host.IsServing && BasicWorkers.IsExtended(host));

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
