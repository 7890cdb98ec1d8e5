using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>Adds or corrects advice in a refusal to create a collection, or to drain or remove a worker.</summary>
internal static class RefusalAdvice
{
    /// <summary>Returns the refusal with advice that fits the cluster.</summary>
    public static CommandOutcome Adapt(Command command, CommandOutcome refusal, PlacementSnapshot state)
    {
        // A frozen cluster gives the freeze as its reason, so advice about workers would not help.
        if (refusal.Reason != RejectionReason.FailedPrecondition || state.Freeze is not null)
        {
            return refusal;
        }

        var message = command switch
        {
            CreateCollection when state.Workers.Count == 0 => $"{refusal.Message}; {AdviseWithoutWorkers(state)}",
            CreateCollection { Options.Placement: { NarrowsPool: true } rules }
                when refusal.Message.Code == MessageCode.TooFewWorkersForCollection =>
                $"{refusal.Message}. The rules are {FormatAsOptions(rules)}: compare them with 'vectron-pd workers'",
            CreateCollection creation
                when refusal.Message.Code == MessageCode.TooFewWorkersForCollection && HasPools(state, creation) =>
                $"{refusal.Message}. {DescribePool(state, creation.Options?.Placement.Pool)}: see 'vectron-pd pools'",
            DecommissionWorkers workers when !state.PoolMembers.IsEmpty => AppendPool(
                state, workers.WorkerIds.Select(state.FindWorker).OfType<Worker>(), refusal.Message.ToString()),
            DrainWorker drain when state.FindWorker(drain.WorkerId) is { } worker =>
                ExplainDrain(state, worker, refusal.Message),
            RemoveWorker removal when state.FindWorker(removal.WorkerId) is { } worker =>
                ExplainRemoval(state, worker, refusal.Message),
            _ => null,
        };
        return message is null ? refusal : CommandOutcome.Rejected(RejectionReason.FailedPrecondition, message);
    }

    private static bool HasPools(PlacementSnapshot state, CreateCollection creation) =>
        !state.PoolMembers.IsEmpty || creation.Options?.Placement.Pool is not null;

    private static string FormatAsOptions(CollectionPlacement rules)
    {
        (string Name, ImmutableArray<string> Values)[] options =
        [
            ("--pool", rules.Pool is { } pool ? [pool] : []),
            ("--require", rules.RequiredCapabilities),
            ("--use-zone", rules.UseZones),
            ("--avoid-zone", rules.AvoidZones),
        ];
        var given = options.Where(option => !option.Values.IsEmpty);
        return string.Join(", ", given.Select(option => $"{option.Name} {string.Join(' ', option.Values)}"));
    }

    private static string ExplainDrain(PlacementSnapshot state, Worker worker, CodedMessage refusal)
    {
        if (AdviseWaitingForNewShards(state, worker) is { } adviceToWait)
        {
            return adviceToWait;
        }

        var reason = FindObstacleToAdvisedMoves(state, worker, refusal) ?? refusal;
        return AppendPool(state, [worker], WarnOfIncompleteReplacements(state, worker, reason.ToString()));
    }

    private static string AppendPool(PlacementSnapshot state, IEnumerable<Worker> workers, string reason) =>
        new ReplicaAdvice(state).AppendPool(workers.SelectMany(worker => worker.ShardIds), reason).Text;

    private static string DescribePool(PlacementSnapshot state, string? pool)
    {
        var workers = EligibleWorkers.Of(state, state.Workers.Values.Where(worker => worker.Pool == pool));
        var eligible = Plural.Of(workers.Workers.Length, "eligible worker");
        return $"Its pool '{PoolName.Of(pool)}' has {eligible} ({workers.ExplainIneligible()})";
    }

    private static string ExplainRemoval(PlacementSnapshot state, Worker worker, CodedMessage refusal)
    {
        var reason = FindObstacleToAdvisedMoves(state, worker, refusal) is { } obstacle
            ? $"a worker that still holds replicas cannot be removed, and {obstacle}"
            : refusal.ToString();
        return WarnOfIncompleteReplacements(state, worker, reason);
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
        if (!CommandTrial.Run(new DrainWorker(worker.Id), started, started.ClockUnixMs).Outcome.IsAccepted)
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

    private static string WarnOfIncompleteReplacements(PlacementSnapshot state, Worker worker, string reason) =>
        new ReplicaAdvice(state).AppendObstacle(worker, reason).Text;

    // CannotDrain advises adding a worker, and HoldsReplicas advises a drain. Both help only if replicas can move.
    private static CodedMessage? FindObstacleToAdvisedMoves(
        PlacementSnapshot state, Worker worker, CodedMessage refusal)
    {
        if (refusal.Code is not (MessageCode.CannotDrain or MessageCode.HoldsReplicas))
        {
            return null;
        }

        var shards = new ReplicaAdvice(state).FindUnmovable(worker.Shards).ToArray();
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
