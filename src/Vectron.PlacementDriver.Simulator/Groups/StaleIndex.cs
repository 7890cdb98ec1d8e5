namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>An applied index that is lower than that of the replica's last write. The next write corrects it.</summary>
/// <param name="Index">The index that the replica reports, and that its snapshots carry.</param>
/// <param name="WriteCount">The number of writes that the replica had passed when its index became stale.</param>
internal sealed record StaleIndex(ulong Index, int WriteCount);
