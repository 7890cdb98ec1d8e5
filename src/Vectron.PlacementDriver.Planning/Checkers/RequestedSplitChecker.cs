using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports each requested split with what it waits for, so that none is forgotten.</summary>
internal sealed class RequestedSplitChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.SplitRequested;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        foreach (var collection in context.Snapshot.Collections.Values)
        {
            if (collection.Split is { Shards: var shards })
            {
                var status = SplitGoal.Check(context.Snapshot, collection.Name, shards);
                yield return new Violation(
                    Severity.Warning,
                    $"collection {QuotedText.Whole(collection.Name)} is being split into {Plural.Of(shards, "shard")}: "
                        + status.Reason,
                    "wait, or remove what it waits for. To call it off, run "
                        + ShellCommand.Of("collections split --cancel", collection.Name));
            }
        }
    }
}
