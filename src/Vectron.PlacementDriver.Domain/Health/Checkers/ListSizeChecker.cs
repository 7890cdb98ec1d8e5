using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Assignments;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers whose assignment lists are too long for their clients.</summary>
internal sealed class ListSizeChecker : ClusterChecker
{
    public override string Name => "list-too-long";

    public override bool Degrades => true;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        if (ListSize.FindUndeliverable(context.Snapshot) is [_, ..] workers)
        {
            yield return new Violation(
                Severity.Error,
                $"the assignment list of {Wording.Workers(workers)} is longer than the 4 MiB that clients accept, so it is never delivered",
                "delete collections, or add workers that take over shards; use fewer shards_per_collection");
        }
    }
}
