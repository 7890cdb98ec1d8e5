namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// A term that a member has reported. It shows that the member had not voted in any newer term at that time.
/// </summary>
/// <param name="NodeId">The member.</param>
/// <param name="Term">The reported term; 0 if no term was reported.</param>
internal readonly record struct TermWitness(ulong NodeId, long Term);
