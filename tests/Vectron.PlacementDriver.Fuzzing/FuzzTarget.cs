namespace Vectron.PlacementDriver.Fuzzing;

/// <summary>A parser of untrusted input that can be fuzzed.</summary>
/// <param name="Name">The target's name on the command line and in the corpus.</param>
/// <param name="Seeds">Valid inputs to start from.</param>
/// <param name="Run"> Parses one input. Returns normally if the input is accepted or properly refused, and throws on a
/// bug. </param>
public sealed record FuzzTarget(string Name, Func<IReadOnlyList<byte[]>> Seeds, Action<byte[]> Run);
