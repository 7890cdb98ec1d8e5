namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Records that a shard's collection is known to be deleted.</summary>
/// <param name="Epoch">
/// An epoch that the shard had before the deletion. After the deletion it must be listed with a higher one.
/// </param>
/// <param name="Number">
/// The 1-based sequence number of this deletion, in the order in which the run saw them. See
/// <see cref="Exchange.Retirements"/>.
/// </param>
internal readonly record struct Retirement(ulong Epoch, int Number);
