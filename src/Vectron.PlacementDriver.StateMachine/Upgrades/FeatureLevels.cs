namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>
/// The feature level is a number in the replicated state that says which features all nodes of a cluster support.
/// A feature is a new command, a new persisted property, or a change to the state machine's behavior. Each feature
/// takes effect at a certain level, so that all nodes switch at the same log entry.
/// </summary>
/// <remarks>
/// <para>
/// The leader raises the level with <see cref="RaiseFeatureLevel"/> once every node supports the next level. Until
/// then, no feature of the new level may appear in log entries, snapshots, forwarded proposals or outcomes, because
/// older nodes reject unknown properties. The level is also the format version of these documents, so an older node
/// that encounters a newer document stops with a clear message.
/// </para>
/// <para>
/// Each level has a class that names its features, such as <see cref="Level5"/>. A comparison with a level up to
/// <see cref="OldestServed"/> has the same result in every running cluster, so its other branch only replays old logs.
/// <c>docs/development/changing-decisions.md</c> shows how to add a feature.
/// </para>
/// </remarks>
public static class FeatureLevels
{
    /// <summary>The level of the first release (commit 646f625). Every new cluster starts at this level.</summary>
    public const int First = 1;

    /// <summary>The lowest level at which a node serves. Entries of lower levels are only replayed.</summary>
    public const int OldestServed = 13;

    /// <summary>The highest level that this program supports.</summary>
    public const int Newest = 14;
}
