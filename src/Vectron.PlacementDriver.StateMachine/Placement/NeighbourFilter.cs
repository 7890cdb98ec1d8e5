namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// How many neighbours the result of a <see cref="CandidateSearch"/> must have in each failure domain. Null allows any
/// number.
/// </summary>
internal readonly record struct NeighbourFilter(int? InZone = null, int? InRack = null, int? OnHost = null)
{
    private static readonly NeighbourFilter OwnZone = new(InZone: 0);
    private static readonly NeighbourFilter OwnRack = new(InRack: 0);

    private static readonly NeighbourFilter[] DownToZone = [OwnZone];
    private static readonly NeighbourFilter[] DownToRack = [OwnZone, OwnRack];
    private static readonly NeighbourFilter[] DownToWorker = [OwnZone, OwnRack, new()];

    /// <summary>The filters to try in turn if all candidates have equally many neighbours on their hosts.</summary>
    public static NeighbourFilter[] ListIgnoringHosts(Separation minSeparation) => minSeparation switch
    {
        Separation.Zone => DownToZone,
        Separation.Rack => DownToRack,
        _ => DownToWorker,
    };

    /// <summary>
    /// The filters to try in turn if hosts matter: one for each possible value of <see cref="Neighbours"/>, the lowest
    /// first. The numbers are exact, because a free host must never win against an emptier zone or rack.
    /// </summary>
    /// <param name="others">Candidates that represent the locations of the shard's other replicas.</param>
    /// <param name="minSeparation">How far the result must at least be from them.</param>
    /// <param name="hostCount">The number of hosts in the pool.</param>
    public static IEnumerable<NeighbourFilter> ListWithHosts(
        IReadOnlyList<Candidate> others, Separation minSeparation, int hostCount)
    {
        var zoneCounts = ListPossibleCounts(others, other => other.Rack.Zone);
        var rackCounts = ListPossibleCounts(others, other => other.Rack);
        var onKnownHosts = others.Where(other => other.Host is not null).ToArray();
        var hostCounts = ListPossibleCounts(onKnownHosts, other => other.Host);

        // A search for a free host would go through all candidates in vain.
        var areAllHostsOccupied = onKnownHosts.DistinctBy(other => other.Host).Count() == hostCount;
        if (areAllHostsOccupied)
        {
            hostCounts.Remove(0);
        }

        var filters =
            from inZone in zoneCounts
            from inRack in rackCounts
            where inRack <= inZone
            from onHost in hostCounts
            select new NeighbourFilter(inZone, inRack, onHost);
        return filters.Where(filter => filter.Ensures(minSeparation));
    }

    // A domain has either none of the replicas, or as many as one of theirs.
    private static SortedSet<int> ListPossibleCounts(
        IReadOnlyList<Candidate> replicas, Func<Candidate, object?> getDomain) =>
        [0, .. replicas.Select(replica => replicas.Count(other => getDomain(other) == getDomain(replica)))];

    private bool Ensures(Separation separation) => separation switch
    {
        Separation.Zone => InZone == 0,
        Separation.Rack => InRack == 0,
        Separation.Host => InRack == 0 || OnHost == 0,
        _ => true,
    };
}
