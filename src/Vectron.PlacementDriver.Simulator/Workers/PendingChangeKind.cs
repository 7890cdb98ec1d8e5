namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>A change that a leader makes to its group.</summary>
internal enum PendingChangeKind
{
    /// <summary>Add a voter.</summary>
    Add,

    /// <summary>Add a member without a vote.</summary>
    AddLearner,

    /// <summary>Give a learner its vote.</summary>
    Promote,

    /// <summary>Remove a member.</summary>
    Remove,

    /// <summary>Transfer leadership.</summary>
    Transfer,
}
