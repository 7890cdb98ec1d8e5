namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>The cases in which a run may have a false alarm, or a wait that the advice does not end.</summary>
internal enum Exemption
{
    /// <summary>A replica lagged while its sender was unverified, so its snapshot might have lacked vectors.</summary>
    GapUnderUnverifiedSender,

    /// <summary>
    /// A leader's heartbeat had no index after a restore or a freeze. The state may have missed a restart, so it cannot
    /// tell an old heartbeat from a lost index.
    /// </summary>
    GapAfterRestore,

    /// <summary>A scrub has marked a copy. Only a refill ends that.</summary>
    MarkedCopy,

    /// <summary>The freeze could end only by force.</summary>
    ForcedFreezeEnd,
}
