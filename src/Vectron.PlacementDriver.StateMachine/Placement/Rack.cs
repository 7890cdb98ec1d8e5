namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// The candidate workers of one rack, least loaded first. A zone lists only racks that have at least one candidate.
/// </summary>
internal sealed class Rack(Zone zone)
{
    public Zone Zone => zone;

    public SortedSet<Candidate> Candidates { get; private set; } = [];

    public Candidate LeastLoaded => Candidates.Min!;

    /// <summary>Sets and sorts all candidates at once.</summary>
    public void SetCandidates(IEnumerable<Candidate> candidates) => Candidates = new(candidates, LoadComparer.Instance);
}
