using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>The result of looking up a watcher's revision in the <see cref="WatchFeed"/>.</summary>
/// <param name="NeedsSnapshot">Whether the feed lacks the changes after the watcher's revision.</param>
/// <param name="Steps">
/// The next steps after the watcher's revision; more may follow. A step holds the changes made by one log entry.
/// </param>
/// <param name="LatestState">The newest state, which a watcher reaches after receiving all steps.</param>
/// <param name="NextStep">Completes when the feed has a new step.</param>
internal readonly record struct WatchLookup(
    bool NeedsSnapshot, ImmutableArray<FeedStep> Steps, PlacementSnapshot LatestState, Task NextStep);
