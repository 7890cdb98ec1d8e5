using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>What a shard's replicas returned for one id.</summary>
/// <param name="Id">The vector's id.</param>
/// <param name="Versions">
/// For each replica <see cref="Absent"/>, <see cref="Unknown"/>, or the number of the first replica that returned the
/// same value, counted from 1. For example, [1, 1, 3, 0] means that the first two replicas agree, the third holds
/// another value, and the fourth lacks the vector.
/// </param>
internal sealed record VectorReading(string Id, ImmutableArray<int> Versions)
{
    /// <summary>The replica does not hold the vector.</summary>
    public const int Absent = 0;

    /// <summary>The replica did not answer.</summary>
    public const int Unknown = -1;

    /// <summary>Whether all replicas that answered gave the same answer.</summary>
    public bool IsUnanimous => Versions.Where(version => version != Unknown).Distinct().Count() <= 1;

    /// <summary>The positions of the replicas that hold the vector, with any value.</summary>
    public IEnumerable<int> Holders => Enumerable.Range(0, Versions.Length).Where(IsHeldBy);

    /// <summary>A key such as "1 1 3 0". Vectors on which the replicas differ in the same way share it.</summary>
    public string Pattern => string.Join(' ', Versions);

    /// <summary>The answer of one replica.</summary>
    public int this[Voter voter] => Versions[voter.Position];

    /// <summary>Numbers the values that the replicas returned.</summary>
    public static VectorReading Of(string id, IReadOnlyList<CopyProbe> replicas, Vector?[] values) =>
        new(id, [.. values.Select((value, i) => GetVersion(replicas[i], value, values))]);

    /// <summary>Whether a replica holds the vector, with any value.</summary>
    public bool IsHeldBy(int replica) => Versions[replica] > Absent;

    private static int GetVersion(CopyProbe replica, Vector? value, Vector?[] allValues)
    {
        if (replica.Failure is not null)
        {
            return Unknown;
        }

        return value is null ? Absent : Array.IndexOf(allValues, value) + 1;
    }
}
