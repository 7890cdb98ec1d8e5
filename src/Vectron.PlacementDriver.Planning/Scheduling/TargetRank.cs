namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>How good the target of a balancing move is. The fields count in order, and the lowest rank wins.</summary>
/// <param name="ExcessRank">The result of <see cref="IBalancingGoal.GetExcessRank"/>.</param>
/// <param name="Load">The target's replica count relative to its capacity.</param>
/// <param name="IsAtMoveLimit">Whether a limit on concurrent moves delays the move.</param>
internal readonly record struct TargetRank(int ExcessRank, UInt128 Load, bool IsAtMoveLimit) : IComparable<TargetRank>
{
    public int CompareTo(TargetRank other) =>
        (ExcessRank, Load, IsAtMoveLimit).CompareTo((other.ExcessRank, other.Load, other.IsAtMoveLimit));
}
