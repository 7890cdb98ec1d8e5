namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>A change to Vectron's worker that some of a scenario's workers may lack.</summary>
internal enum WorkerAbility
{
    FullSnapshots,
    Prompt,
    Learners,
    LeaderTransfer,
    Counts,
    Split,
}
