using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Drains workers together, so that none gets another's replicas. <see cref="RetireDrainedWorkers"/> then retires each
/// id, unless an <see cref="UndrainWorker"/> comes first. A worker that is already retired only leaves its pool.
/// </summary>
/// <remarks>
/// Rejected as a whole with <see cref="RejectionReason.NotFound"/> for an unknown worker, and with
/// <see cref="RejectionReason.FailedPrecondition"/> in a freeze, or if the other workers cannot take all replicas.
/// </remarks>
public sealed record DecommissionWorkers(ImmutableArray<ulong> WorkerIds) : Command
{
    private const int MaxWorkers = 1_000;

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.Decommissions;

    /// <inheritdoc/>
    public override string? Validate() => WorkerIds.IsDefaultOrEmpty || WorkerIds.Length > MaxWorkers
        ? InvariantText.Of($"worker_ids must name from 1 to {MaxWorkers} workers")
        : null;

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + (21 * WorkerIds.Length);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var workers = new List<Worker>();
        foreach (var id in WorkerIds.Distinct())
        {
            if ((draft.FindWorker(id) ?? draft.FindAbsentWorker(id)?.Worker) is not { } worker)
            {
                return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(id));
            }

            if (worker is { IsRetired: false, IsDecommissioning: null })
            {
                workers.Add(worker);
            }
        }

        if (workers.Count > 0 && draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.WorkerNotDrained.With(workers[0].Id));
        }

        if (FindObstacle(draft, workers) is { } obstacle)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, obstacle);
        }

        foreach (var worker in workers)
        {
            Begin(draft, worker);
        }

        // A worker that lost its disk is still a member of its pool, unless another has taken its address.
        var freeAddresses = WorkerIds.Select(id => draft.FindRaftAddress(id)!)
            .Where(address => draft.FindByRaftAddress(address) is null);
        draft.SetPoolMembers(draft.PoolMembers.RemoveRange(freeAddresses));

        return CommandOutcome.Accepted();
    }

    // A rejected command must change nothing, so the workers are first drained in a copy of the state.
    private static CodedMessage? FindObstacle(PlacementDraft draft, List<Worker> workers)
    {
        var trial = new PlacementDraft(draft.ToSnapshot(appliedIndex: 0), draft.ClockUnixMs);
        var hosts = workers.FindAll(worker => !worker.Shards.IsEmpty);
        foreach (var worker in workers.Where(worker => draft.FindWorker(worker.Id) is not null))
        {
            trial.Put(AsDraining(draft, worker));
        }

        return hosts.Select(worker => DrainCheck.FindUnplaceableReplicas(trial, worker))
                .FirstOrDefault(obstacle => obstacle is not null)
            ?? (hosts.Count > 0 ? DrainRoom.FindObstacle(trial, hosts[0]) : null);
    }

    private static void Begin(PlacementDraft draft, Worker worker)
    {
        var isListed = draft.FindWorker(worker.Id) is not null;
        if (!isListed)
        {
            RetireDrainedWorkers.Retire(draft, worker);
            return;
        }

        draft.Put(AsDraining(draft, worker) with { IsDecommissioning = true });
        var message = MessageCode.WorkerDecommissioning.With(worker.Id, worker.Shards.Count);
        draft.AddHistoryEntry(HistorySubject.Worker, message, worker.Id);
    }

    private static Worker AsDraining(PlacementDraft draft, Worker worker) =>
        worker.IsDraining ? worker : worker with { DrainingSinceUnixMs = draft.ClockUnixMs };
}
