namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>The racks of one zone, least loaded first. A zone in the candidate pool is never empty.</summary>
internal sealed class Zone
{
    public SortedByLoad<Rack> Racks { get; } = new(LoadComparer.Instance);

    /// <summary>The number of candidates in the zone.</summary>
    public int CandidateCount { get; set; }

    public Candidate LeastLoaded => Racks.Min.LeastLoaded;
}
