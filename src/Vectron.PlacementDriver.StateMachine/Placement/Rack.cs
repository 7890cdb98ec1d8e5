namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// The candidate workers of one rack, least loaded first. A zone lists only racks that have at least one candidate.
/// </summary>
internal sealed class Rack(Zone zone)
{
    public Zone Zone => zone;

    public SortedByLoad<Candidate> Candidates { get; } = new(LoadComparer.Instance);

    public Candidate LeastLoaded => Candidates.Min;
}
