namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>What a storm asks of the driver.</summary>
internal enum Job
{
    NewWorkers,
    Drain,
    Decommission,
    AnotherFactor,
    Split,
    Merge,
    FullDisk,
    DamagedCopy,
    Restore,
    OwnPool,
}
