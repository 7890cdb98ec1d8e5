namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>When a <see cref="SimulatedOperator"/> looks at the cluster, and scrubs without being asked.</summary>
internal enum OperatorHabit
{
    /// <summary>Follows the findings from the start, and scrubs only if they say so.</summary>
    FollowsFindings,

    /// <summary>Also keeps the scrubber running, and scrubs all shards after the last step.</summary>
    RunsScrubber,

    /// <summary>Comes only after the last step, and begins with a scrub of all shards.</summary>
    ComesLate,

    /// <summary>Scrubs all shards in every round.</summary>
    ScrubsAlways,

    /// <summary>Does so too, but leaves the driver a quarter of an hour before following advice on repairs.</summary>
    ScrubsAlwaysAndWaits,
}
