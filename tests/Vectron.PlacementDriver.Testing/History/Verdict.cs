namespace Vectron.PlacementDriver.Testing.History;

/// <summary>The result of checking whether the history of one key is linearizable.</summary>
public enum Verdict
{
    /// <summary>There is an order of the calls that explains every response.</summary>
    Linearizable,

    /// <summary>No order of the calls explains every response.</summary>
    Violated,

    /// <summary>The search hit its step limit.</summary>
    Undecided,
}
