namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>How serious a violation is.</summary>
public enum Severity
{
    /// <summary>Everything works, but the next failure would do more damage than necessary.</summary>
    Warning,

    /// <summary>Something does not work, or data is at risk.</summary>
    Error,
}
