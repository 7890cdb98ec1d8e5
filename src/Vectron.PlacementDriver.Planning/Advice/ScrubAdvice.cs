using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>
/// Adapts the advice to prove copies with a scrub. A scrub proves nothing while a replica that it needs is away, or in
/// a shard without vectors. The advice then says what does.
/// </summary>
internal static class ScrubAdvice
{
    /// <summary>Returns advice that works for the given shards.</summary>
    /// <param name="context">The state, and the obstacles to its repairs.</param>
    /// <param name="shardIds">The shards whose copies need a proof.</param>
    /// <param name="advice">The advice for shards that have vectors, and whose replicas can all be read.</param>
    public static AdviceText Adapt(HealthContext context, IReadOnlyList<ulong> shardIds, AdviceText advice)
    {
        var state = context.Snapshot;
        Shard[] shards = [.. shardIds.Select(id => state.Shards[id])];
        var adapted = AdviseIfEmpty(state, shards, advice);
        if (FindWorkerIds(state, shards, IsNeededButAway) is [_, ..] awayIds)
        {
            var ifDiskIsGone = context.Advice.AppendObstacle(
                awayIds.SelectMany(id => state.Workers[id].Shards),
                "Only if a disk is gone, run " + BuildCommand("worker disk-lost", awayIds) + " instead");
            return adapted + ". That works only when all replicas answer, so first bring "
                + $"{Wording.FormatWorkers(awayIds)} back. " + ifDiskIsGone;
        }

        return FindWorkerIds(state, shards, replica => WorkerCopies.IsDispensableSource(replica)) is [_, ..] deadIds
            ? adapted + $". The dead copies on {Wording.FormatWorkers(deadIds)} may stay unchecked"
            : adapted;
    }

    private static AdviceText AdviseIfEmpty(PlacementSnapshot state, Shard[] shards, AdviceText advice)
    {
        var maybeEmpty = Array.FindAll(shards, shard => MayBeEmpty(state, shard));
        var workerIds = FindWorkerIds(state, maybeEmpty, AwaitsProof);
        if (workerIds.Length == 0)
        {
            return advice;
        }

        var confirm = $"If all empty shards of {Wording.FormatWorkers(workerIds)} should be empty, "
            + "run " + BuildCommand("worker confirm", workerIds, "--allow-empty");
        return Array.TrueForAll(shards, shard => IsStillEmpty(state, shard))
            ? "the last scrub found no vectors, which proves nothing. " + confirm
                + ". Otherwise see docs/operate/scrub.md#results"
            : advice + ". A scrub that finds no vectors proves nothing. " + confirm;
    }

    // A scrub reports a shard as empty only if every replica has answered, which a dead source never does.
    private static bool MayBeEmpty(PlacementSnapshot state, Shard shard) =>
        shard.Scrub is { WasEmpty: true }
        || state.GetReplicas(shard).Any(static replica => WorkerCopies.IsDispensableSource(replica));

    private static bool IsStillEmpty(PlacementSnapshot state, Shard shard) =>
        shard.Scrub is { WasEmpty: true } scrub && scrub.AppliedIndex == CopyProof.GetHighestAppliedIndex(state, shard);

    private static bool AwaitsProof(Replica replica) =>
        replica is { IsProven: false, IsMarked: false, IsLive: true };

    private static bool IsNeededButAway(Replica replica) =>
        replica is { IsDiskLost: false, Worker.Healthy: false } && !WorkerCopies.IsDispensableSource(replica);

    private static ulong[] FindWorkerIds(PlacementSnapshot state, Shard[] shards, Func<Replica, bool> matches) =>
    [
        .. shards.SelectMany(shard => state.GetReplicas(shard).Where(matches))
            .Select(replica => replica.WorkerId)
            .Distinct()
            .Order(),
    ];

    /// <summary>Builds a command for one worker. For several, it has a placeholder.</summary>
    public static AdviceText BuildCommand(string verb, ulong[] workerIds, string options = "") =>
        workerIds is [var id] ? ShellCommand.Of(verb, id, options) : ShellCommand.Of(verb, "ID", options).AsTemplate();
}
