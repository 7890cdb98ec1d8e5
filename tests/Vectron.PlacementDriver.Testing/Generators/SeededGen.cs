using CsCheck;

namespace Vectron.PlacementDriver.Testing.Generators;

/// <summary>Makes a property test play the same cases in every run. CsCheck's own seed fixes only the first case.</summary>
public static class SeededGen
{
    /// <summary>Returns a generator that takes the next of the <see cref="Seeds"/> for each value.</summary>
    public static Gen<T> Seeded<T>(this Gen<T> source) => new Sequence<T>(source);

    private sealed class Sequence<T>(Gen<T> source) : Gen<T>
    {
        private ulong lastSeed = (ulong)Seeds.First - 1;

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            var seed = Interlocked.Increment(ref lastSeed);
            return source.Generate(new PCG((uint)seed, seed), min, out size);
        }
    }
}
