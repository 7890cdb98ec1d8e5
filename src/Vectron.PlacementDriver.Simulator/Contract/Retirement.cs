namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Records that a shard's collection is known to be deleted.</summary>
/// <param name="Epoch">
/// An epoch that the shard had before the deletion. After the deletion, the shard must be listed with a higher epoch.
/// </param>
/// <param name="Number">
/// The 1-based sequence number of this deletion, in the order in which the run observed deletions. See
/// <see cref="Exchange.Retirements"/>.
/// </param>
internal readonly record struct Retirement(ulong Epoch, int Number);
