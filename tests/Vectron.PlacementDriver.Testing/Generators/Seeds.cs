using System.Globalization;

namespace Vectron.PlacementDriver.Testing.Generators;

/// <summary>The seeds of random tests. They are the same in every run, unless VECTRON_SEED sets the first.</summary>
public static class Seeds
{
    private const string Variable = "VECTRON_SEED";

    /// <summary>The first seed, which is 1 by default. The nightly workflow sets a new one.</summary>
    public static int First => Environment.GetEnvironmentVariable(Variable) switch
    {
        null or "" => 1,
        var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seed) => seed,
        var text => throw new FormatException($"{Variable} must be a whole number, but is '{text}'."),
    };

    /// <summary>Returns consecutive seeds, starting with the first.</summary>
    public static IEnumerable<int> Take(int count) => Enumerable.Range(First, count);
}
