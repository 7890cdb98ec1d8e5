namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>The change of one entity between two states. At least one of the two values is not null.</summary>
/// <param name="Before">The old value; null if the entity was created.</param>
/// <param name="After">The new value; null if the entity was removed.</param>
public readonly record struct EntityChange<T>(T? Before, T? After)
    where T : class;
