namespace Vectron.PlacementDriver.StateMachine.Validation;

/// <summary>Formats text identically on every machine.</summary>
internal static class InvariantText
{
    /// <summary>Formats an interpolated string with the invariant culture.</summary>
    public static string Of(FormattableString text) => FormattableString.Invariant(text);
}
