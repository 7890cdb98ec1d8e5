namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>A donor's excess and load at one moment. The greatest rank gives up a replica first.</summary>
internal readonly record struct DonorRank(int Excess, UInt128 Load, ulong Id) : IComparable<DonorRank>
{
    public bool TiesWith(DonorRank other) => Excess == other.Excess && Load == other.Load;

    public int CompareTo(DonorRank other) => (Excess, Load, Id).CompareTo((other.Excess, other.Load, other.Id));
}
