namespace Vectron.PlacementDriver.Testing.History;

/// <summary>Specifies how one part of the driver's state behaves when calls run one at a time.</summary>
/// <typeparam name="TState">The model's state. It must be immutable and compared by value.</typeparam>
public interface IHistoryModel<TState>
    where TState : IEquatable<TState>
{
    /// <summary>The state before the first call.</summary>
    TState InitialState { get; }

    /// <summary>
    /// Applies a call to a state. Returns false if the state cannot produce the recorded response. A call with an
    /// unknown outcome has no recorded response, so the method always returns true for it.
    /// </summary>
    bool TryApply(TState state, Operation operation, out TState next);

    /// <summary>Whether a call is read-only. Removing such a call from a history cannot create a violation.</summary>
    bool IsRead(Operation operation);

    /// <summary>Formats a state for reports.</summary>
    string Describe(TState state);
}
