namespace Vectron.PlacementDriver.Fuzzing;

/// <summary>A parser that reads untrusted input and that the fuzzer can test.</summary>
/// <param name="Name">The target's name on the command line and in the corpus.</param>
/// <param name="GetSeeds">Returns the valid inputs that the fuzzer starts from.</param>
/// <param name="Run">
/// Parses one input. Returns normally if the input is accepted or properly refused, and throws if it exposes a bug.
/// </param>
public sealed record FuzzTarget(string Name, Func<IReadOnlyList<byte[]>> GetSeeds, Action<byte[]> Run);
