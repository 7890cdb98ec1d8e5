using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>Random vectors that are the same in every run, from the Lehmer generator MINSTD.</summary>
internal sealed class RandomPoints
{
    private const long Multiplier = 48_271;
    private const long Modulus = 2_147_483_647;

    private long state = 1;

    /// <summary>Returns a number between 0 and 1.</summary>
    public double Next()
    {
        state = state * Multiplier % Modulus;
        return (double)state / Modulus;
    }

    public float[] NextVector() => [.. Enumerable.Range(0, ListedShard.Dimension).Select(_ => (float)Next())];

    public Point[] Scatter(IEnumerable<string> ids) => [.. ids.Select(id => Points.Create(id, NextVector()))];
}
