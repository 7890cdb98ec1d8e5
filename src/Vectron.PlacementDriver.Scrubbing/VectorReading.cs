using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>What a shard's replicas returned for one id.</summary>
/// <param name="Id">The vector's id.</param>
/// <param name="Answers">
/// One entry for each replica: <see cref="Absent"/>, <see cref="Unknown"/>, or a positive label of the value that it
/// returned. Equal values have equal labels. For example, [1, 1, 3, 0] means that the first two replicas agree, the
/// third holds another value, and the fourth lacks the vector. A replica's index in this array is its position.
/// </param>
internal sealed record VectorReading(string Id, ImmutableArray<int> Answers)
{
    /// <summary>The replica does not hold the vector.</summary>
    public const int Absent = 0;

    /// <summary>The replica did not answer.</summary>
    public const int Unknown = -1;

    /// <summary>Whether all replicas that answered gave the same answer.</summary>
    public bool IsUnanimous => Answers.Where(answer => answer != Unknown).Distinct().Count() <= 1;

    /// <summary>The positions of the replicas that hold the vector, with any value.</summary>
    public IEnumerable<int> HolderPositions => Enumerable.Range(0, Answers.Length).Where(IsHeldBy);

    /// <summary>A key such as "1 1 3 0". Vectors on which the replicas differ in the same way share it.</summary>
    public string Pattern => string.Join(' ', Answers);

    /// <summary>The answer of one replica.</summary>
    public int this[Voter voter] => Answers[voter.Position];

    /// <summary>Labels the values that the replicas returned. A null value means that the vector is absent.</summary>
    public static VectorReading Of<T>(string id, IEnumerable<CopyCheck> replicas, T?[] values) =>
        new(id, [.. replicas.Select((replica, i) => GetAnswer(replica, values[i], values))]);

    /// <summary>Whether a replica holds the vector, with any value.</summary>
    public bool IsHeldBy(int position) => Answers[position] > Absent;

    private static int GetAnswer<T>(CopyCheck replica, T? value, T?[] allValues)
    {
        if (replica.Failure is not null)
        {
            return Unknown;
        }

        if (value is null)
        {
            return Absent;
        }

        // Labels start at 1, because 0 is Absent.
        var firstPositionWithEqualValue = Array.IndexOf(allValues, value);
        return firstPositionWithEqualValue + 1;
    }
}
