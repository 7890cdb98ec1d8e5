namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// The bit-mixing function of SplitMix64 (Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators, 2014).
/// </summary>
internal static class SplitMix
{
    /// <summary>Returns a pseudorandom number that depends only on the given value.</summary>
    public static ulong Of(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    /// <summary>Turns the top bits of a pseudorandom number into a fraction that is at least 0 and below 1.</summary>
    public static double ToFraction(ulong randomBits)
    {
        const int UsedBits = 24;
        const double PossibleValues = 1 << UsedBits;
        var topBits = randomBits >> (64 - UsedBits);
        return topBits / PossibleValues;
    }
}
