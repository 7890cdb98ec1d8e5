using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers whose assignment lists are larger than the workers' gRPC clients accept.</summary>
internal sealed class ListSizeChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.ListTooLong;

    public override bool DegradesCluster => true;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        // Measuring long lists is slow, and the limits need the longest one anyway.
        if (context.LongestList.Bytes <= AssignmentListSize.MaxBytes)
        {
            yield break;
        }

        var workerIds = AssignmentListSize.FindUndeliverable(context.Snapshot);
        if (workerIds.Length > 0)
        {
            yield return new Violation(
                Severity.Error,
                $"no assignment list can be delivered to {Wording.FormatWorkers(workerIds)}, "
                    + "because such a list would be longer than the 4 MiB that clients accept",
                "delete collections and lower shards_per_collection for new ones")
            {
                RelatedWorkerIds = [.. workerIds],
            };
        }
    }
}
