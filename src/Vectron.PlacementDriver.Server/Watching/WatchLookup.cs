using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>What the feed has for a watcher.</summary>
/// <param name="IsGone">The changes after the watcher's revision are no longer kept: it needs a full snapshot.</param>
/// <param name="Steps">The next steps after the watcher's revision; more may follow.</param>
/// <param name="Position">The newest state. When there are no further steps, the watcher is up to date with it.</param>
/// <param name="NextStep">Completes when the feed has a new step.</param>
internal readonly record struct WatchLookup(
    bool IsGone, ImmutableArray<WatchedStep> Steps, PlacementSnapshot Position, Task NextStep);
