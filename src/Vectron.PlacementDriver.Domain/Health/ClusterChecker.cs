namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>A checker of the cluster as a whole, or of its collections.</summary>
internal abstract class ClusterChecker : Checker
{
    /// <summary>Finds the violations.</summary>
    public abstract IEnumerable<Violation> Check(HealthContext context);
}
