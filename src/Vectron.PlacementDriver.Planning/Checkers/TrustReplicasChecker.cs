using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Warns if <c>trust_replicas</c> is on, because complete copies are then not protected from removal.</summary>
internal sealed class TrustReplicasChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.TrustReplicas;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        if (context.Snapshot.Settings.TrustsReplicas)
        {
            yield return new Violation(
                Severity.Warning,
                "trust_replicas=1 can lose data: the driver sends searches to replicas that may be empty, and may drop complete copies in favour of such replicas",
                "run " + ShellCommand.Of("settings set trust_replicas=0")
                    + ", then " + ShellCommand.Template("scrub COLLECTION")
                    + " and " + ShellCommand.Template("worker confirm ID"));
        }
    }
}
