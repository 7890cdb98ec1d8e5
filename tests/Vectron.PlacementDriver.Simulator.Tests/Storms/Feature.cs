namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>What a storm's cluster may have. Each seed leaves out about half of these.</summary>
internal enum Feature
{
    OlderKinds,
    MixedChanges,
    Rejoin,
    Prompt,
    Learners,
    LeaderTransfer,
    Counts,
    DiskIds,
    LongLog,
    Zones,
    LimitedDisks,
    SlowWorker,
    SlowOpens,
    LongCopies,
    MoreWorkers,
    ManyTenants,
    LargeTenant,
    SeveralShards,
    Busy,
    Updates,
    Deletes,
    SearchOnly,
    Scrubber,
    MessageLoss,
    EarlyRepairs,
}
