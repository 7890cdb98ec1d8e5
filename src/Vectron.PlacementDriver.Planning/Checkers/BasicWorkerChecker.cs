using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports basic workers, whose heartbeats contain too little information to move their replicas safely. See
/// <see cref="BasicWorkers"/>.
/// </summary>
internal sealed class BasicWorkerChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.BasicWorkers;

    public override bool CanBlockMoves => true;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var workerIds = context.Snapshot.Workers.Values
            .Where(worker => worker is { IsBasic: true, IsSearchOnly: false, IsRetired: false })
            .Select(worker => worker.Id)
            .ToArray();
        if (workerIds.Length > 0)
        {
            yield return new Violation(
                Severity.Warning,
                $"repairs, drains and balancing are blocked for the shards on {Wording.FormatWorkers(workerIds)}: "
                    + "the heartbeats report only shard leaders, so membership changes cannot be verified",
                $"{ReplicaAdvice.SeeBasicManual} for the settings that these workers need, "
                    + "or use workers that send running_shards, shard_membership and shard_progress")
            {
                Brief = "basic workers block repairs of their shards",
            };
        }
    }
}
