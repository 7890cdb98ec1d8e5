namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>A source's excess and load at one moment. The greatest rank gives up a replica first.</summary>
internal readonly record struct SourceRank(int Excess, UInt128 Load, ulong Id) : IComparable<SourceRank>
{
    public bool TiesWith(SourceRank other) => Excess == other.Excess && Load == other.Load;

    public int CompareTo(SourceRank other) => (Excess, Load, Id).CompareTo((other.Excess, other.Load, other.Id));
}
