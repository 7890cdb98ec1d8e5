namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// How many other replicas of a shard share each failure domain with a worker. The widest domain counts first, so
/// (1, 1, 1) is fewer than (2, 0, 0).
/// </summary>
/// <param name="InZone">The replicas in the worker's zone.</param>
/// <param name="InRack">The replicas in its rack.</param>
/// <param name="OnHost">The replicas on its host: see <see cref="HostName"/>.</param>
internal readonly record struct Neighbours(int InZone, int InRack, int OnHost) : IComparable<Neighbours>
{
    public static Neighbours None => default;

    public static bool operator <(Neighbours left, Neighbours right) => left.CompareTo(right) < 0;

    public static bool operator <=(Neighbours left, Neighbours right) => left.CompareTo(right) <= 0;

    public static bool operator >(Neighbours left, Neighbours right) => left.CompareTo(right) > 0;

    public static bool operator >=(Neighbours left, Neighbours right) => left.CompareTo(right) >= 0;

    public int CompareTo(Neighbours other) =>
        (InZone, InRack, OnHost).CompareTo((other.InZone, other.InRack, other.OnHost));
}
