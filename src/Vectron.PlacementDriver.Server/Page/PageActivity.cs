namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One page of the events that match an <see cref="ActivitySearch"/>.</summary>
/// <param name="Events">The events, newest first.</param>
/// <param name="Older">The parameter <c>from</c> of the next page; null if there is none.</param>
/// <param name="CompleteSince">From when the history has every event, in Unix milliseconds; 0 if it is empty.</param>
/// <param name="LastingSince">From when it has every outage and every change by a caller; 0 if it has none.</param>
/// <param name="NamesDroppedAt">When the newest outage was that may be missing for lack of names, or 0.</param>
/// <param name="OpenOutage">Says for how long the chosen collection has been out; empty if it is not.</param>
internal sealed record PageActivity(
    IReadOnlyList<PageEvent> Events,
    string? Older,
    long CompleteSince,
    long LastingSince,
    long NamesDroppedAt,
    string OpenOutage);
