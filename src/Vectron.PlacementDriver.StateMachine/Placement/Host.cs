namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>A host of the candidate pool. Its workers may report different zones and racks.</summary>
internal sealed class Host
{
    /// <summary>The number of candidates on the host.</summary>
    public int CandidateCount { get; set; }
}
