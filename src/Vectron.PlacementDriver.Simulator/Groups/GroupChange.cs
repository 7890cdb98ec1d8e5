namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>The result of a change that a group's leader attempted.</summary>
/// <param name="Done">Whether the group committed it.</param>
/// <param name="Problem">Why the driver should not have requested the change, or null if the request was valid.</param>
internal readonly record struct GroupChange(bool Done, string? Problem = null);
