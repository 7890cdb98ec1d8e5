namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>An answer, or a missing answer, that breaks the contract.</summary>
/// <param name="Check">The name of the check that found it.</param>
/// <param name="Sentence">The rule that was broken.</param>
/// <param name="Detail">What the driver did instead.</param>
/// <param name="Where">
/// Identifies the call: its source (a line of the recording or a simulated client), method and node.
/// </param>
internal sealed record ContractBreach(string Check, string Sentence, string Detail, string Where);
