using Vectron.PlacementDriver.Planning.Diagnosis;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Base class for checkers that examine the whole cluster or its collections.</summary>
internal abstract class ClusterChecker : Checker
{
    /// <summary>Finds the violations.</summary>
    public abstract IEnumerable<Violation> Check(HealthContext context);
}
