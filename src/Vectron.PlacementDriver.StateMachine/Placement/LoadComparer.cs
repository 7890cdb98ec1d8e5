namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Sorts candidates so that the best choice for a new replica comes first. They are compared by
/// <see cref="Candidate.Excess"/>, then by their number of replicas relative to capacity, then by how many of the
/// collection's replicas they already hold, then by id.
/// </summary>
internal sealed class LoadComparer : IComparer<Candidate>, IComparer<Rack>, IComparer<Zone>
{
    public static LoadComparer Instance { get; } = new();

    public int Compare(Candidate? x, Candidate? y)
    {
        var order = x!.CompareLoad(y!);
        return order != 0 ? order : x.Id.CompareTo(y!.Id);
    }

    /// <summary>Compares racks by their least loaded candidates. Two different racks never compare equal.</summary>
    public int Compare(Rack? x, Rack? y) => Compare(x!.LeastLoaded, y!.LeastLoaded);

    /// <summary>Compares zones by their least loaded candidates.</summary>
    public int Compare(Zone? x, Zone? y) => Compare(x!.LeastLoaded, y!.LeastLoaded);
}
