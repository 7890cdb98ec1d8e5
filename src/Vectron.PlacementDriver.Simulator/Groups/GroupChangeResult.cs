namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>The result of a change that a group's leader attempted.</summary>
/// <param name="IsCommitted">Whether the group committed the change.</param>
/// <param name="Problem">Why the driver should not have requested the change, or null if the request was valid.</param>
/// <param name="IsReturn">Whether the change added a worker that had been a member before.</param>
/// <param name="IsRejected">Whether the group has refused the change, so that the leader does not wait for it.</param>
internal readonly record struct GroupChangeResult(
    bool IsCommitted, string? Problem = null, bool IsReturn = false, bool IsRejected = false);
