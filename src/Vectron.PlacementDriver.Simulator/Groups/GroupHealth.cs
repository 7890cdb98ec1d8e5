namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>The actual health of a shard group, which only the simulation knows.</summary>
/// <param name="Leader">The leader's worker id, or 0 if there is none.</param>
/// <param name="MemberCount">The number of voters.</param>
/// <param name="LiveCount">The number of running voters that have all data.</param>
/// <param name="CaughtUpCount">The number of voters that have caught up with the log, running or not.</param>
internal readonly record struct GroupHealth(ulong Leader, int MemberCount, int LiveCount, int CaughtUpCount);
