namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>The severity of a finding.</summary>
internal enum DoctorSeverity
{
    /// <summary>Everything works, but there is a risk.</summary>
    Warning,

    /// <summary>Something does not work, or data is at risk.</summary>
    Error,
}
