namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>A response, or a missing response, that breaks the contract.</summary>
/// <param name="CheckName">The name of the check that found it.</param>
/// <param name="Rule">The rule that was broken.</param>
/// <param name="Detail">What the driver did instead.</param>
/// <param name="Location">
/// Identifies the call: its source (a line of the recording or a simulated client), method and node.
/// </param>
internal sealed record ContractBreach(string CheckName, string Rule, string Detail, string Location);
