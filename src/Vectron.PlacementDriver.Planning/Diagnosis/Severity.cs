namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>How serious a violation is.</summary>
public enum Severity
{
    /// <summary>Everything works, but the cluster is less protected against the next failure than it could be.</summary>
    Warning,

    /// <summary>Something does not work, or data is at risk.</summary>
    Error,
}
