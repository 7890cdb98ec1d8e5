using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Base class for checkers that examine one worker at a time. By default, a checker only reports. To move replicas off
/// the worker as well, it overrides <c>FixedBy</c>, <see cref="FindShardsToMove"/> and <see cref="PlanFix"/>.
/// </summary>
internal abstract class WorkerChecker : Checker
{
    /// <summary>Stands for the worker's id in advice for several workers.</summary>
    protected const string AnyId = "ID";

    /// <summary>Checks a worker. Returns null if there is no violation.</summary>
    public abstract Violation? Check(HealthContext context, Worker worker);

    /// <summary>The shards that may have to leave a worker, in the order in which they are tried.</summary>
    public virtual IEnumerable<Shard> FindShardsToMove(MovePlanning planning, Worker worker) => [];

    /// <summary>Plans to move one of the shards from <see cref="FindShardsToMove"/> off the worker.</summary>
    /// <returns>Why the shard cannot move now; null if a move was planned or none is needed.</returns>
    public virtual Wait? PlanFix(MovePlanning planning, Worker worker, Shard shard) => null;

    /// <inheritdoc/>
    public sealed override void Plan(MovePlanning planning)
    {
        // A plan can be limited to a scope of a few shards. Without a scope, all workers are examined.
        var scope = planning.Scope;
        var workers = scope is null ? planning.Snapshot.Workers.Values : FindWorkersOfShards(planning.Snapshot, scope);
        foreach (var worker in workers)
        {
            foreach (var shard in FindShardsToMove(planning, worker))
            {
                if (planning.MustStopPlanning)
                {
                    return;
                }

                if (scope is null || scope.Contains(shard.Id))
                {
                    planning.Budget.CountStep();

                    // Only explanations and health reports need to know why a shard waits.
                    _ = PlanFix(planning, worker, shard);
                }
            }
        }
    }

    /// <summary>Formats a worker's id and gRPC address for a finding. Tables show the same address.</summary>
    protected static string DescribeWorker(Worker worker) =>
        InvariantText.Of($"worker {worker.Id} at {worker.GrpcAddress}");

    /// <summary>Creates a violation whose advice names the worker, so that a summary can give it for many.</summary>
    /// <param name="severity">How serious the violation is.</param>
    /// <param name="problem">What is wrong.</param>
    /// <param name="worker">The worker.</param>
    /// <param name="advise">Writes the advice for a worker's id, or for <see cref="AnyId"/>.</param>
    protected static Violation CreateViolation(
        Severity severity, string problem, Worker worker, Func<string, AdviceText> advise) =>
        new(severity, problem, advise(InvariantText.Of($"{worker.Id}"))) { GroupStep = advise(AnyId) };

    /// <summary>Advises to keep a worker's disk if it may hold a shard's last copy; otherwise null.</summary>
    protected static string? AdviseToKeepDisk(HealthContext context, Worker worker)
    {
        var shardId = context.FindShardThatMayNeedDisk(worker.Id);
        var mayHoldLastCopy = shardId != 0;
        if (!mayHoldLastCopy)
        {
            return null;
        }

        return InvariantText.Of($"keep whatever is left of its data directory: no replica of shard {shardId} ")
            + "is known to be complete, so this may be the last copy. See docs/appendices/vectron-workers.md";
    }

    private static IEnumerable<Worker> FindWorkersOfShards(PlacementSnapshot snapshot, IEnumerable<ulong> shardIds)
    {
        var workerIds = shardIds.SelectMany(id => snapshot.Shards[id].Replicas).Distinct().Order();
        return workerIds.Where(snapshot.Workers.ContainsKey).Select(id => snapshot.Workers[id]);
    }
}
