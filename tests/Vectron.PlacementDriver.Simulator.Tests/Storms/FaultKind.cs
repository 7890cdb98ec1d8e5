namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>What happens to a victim.</summary>
internal enum FaultKind
{
    Crash,

    /// <summary>All workers restart, whoever the victim is.</summary>
    PowerCut,
    LostDisk,

    /// <summary>No message passes between the victim and the driver.</summary>
    LostMessages,
    ClosedRaftPort,
    Slow,
    WritesLostByOne,

    /// <summary>The victim and another member lose the same writes, and so outvote the right copy.</summary>
    WritesLostByTwo,
}
