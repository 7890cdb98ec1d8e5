namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// A term that a member has reported. It shows that the member had not voted in any later term by then.
/// </summary>
/// <param name="NodeId">The member.</param>
/// <param name="Term">Its term; 0 if it reported none.</param>
internal readonly record struct TermWitness(ulong NodeId, long Term);
