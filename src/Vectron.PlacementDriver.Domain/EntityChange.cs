namespace Vectron.PlacementDriver.Domain;

/// <summary>The change that one log entry made to one entity. At least one of the two values is not null.</summary>
/// <param name="Before">The old value; null if the log entry created the entity.</param>
/// <param name="After">The new value; null if the log entry removed the entity.</param>
public readonly record struct EntityChange<T>(T? Before, T? After)
    where T : class;
