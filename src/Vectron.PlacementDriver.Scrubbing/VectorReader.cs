using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Reads vectors from all replicas of a shard, and reads every difference again to rule out concurrent writes.</summary>
/// <remarks>
/// <para>
/// Reads are linearizable, so a difference that one concurrent write causes is gone at the next read. A client that
/// keeps writing and deleting a vector could cause it again, so a difference must last for 16 reads in a row.
/// </para>
/// <para>
/// Many vectors may show the same <em>pattern</em>, such as "only the third replica lacks the vector". Once three
/// vectors have confirmed a pattern, two reads are enough for the others.
/// </para>
/// </remarks>
internal sealed class VectorReader(IReadOnlyList<CopyProbe> replicas)
{
    private const int ThoroughReads = 16;
    private const int QuickReads = 2;
    private const int RequiredConfirmations = 3;

    private readonly Dictionary<string, int> confirmationsByPattern = new(StringComparer.Ordinal);

    private IEnumerable<CopyCheck> Checks => replicas.Select(replica => replica.Check);

    /// <summary>Reads one vector. Returns null if the replicas differed while the vector kept changing.</summary>
    /// <returns>The replicas' answers, and the vector as one of them returned it, if any did.</returns>
    public async Task<(VectorReading Reading, Vector? AnyValue)?> ReadUnlessChangingAsync(
        string id, CancellationToken cancellationToken)
    {
        // A value is null if the replica lacks the vector, or if its probe has a Failure. The reading tells them apart.
        var values = await GetAllAsync(id, cancellationToken);
        var reading = VectorReading.Of(id, Checks, values);
        if (reading.IsUnanimous)
        {
            return (reading, FindAnyValue(values));
        }

        var pattern = reading.Pattern;
        var confirmations = confirmationsByPattern.GetValueOrDefault(pattern);
        var requiredReads = confirmations >= RequiredConfirmations ? QuickReads : ThoroughReads;
        for (var readsDone = 1; readsDone < requiredReads; readsDone++)
        {
            var earlierValues = values;
            values = await GetAllAsync(id, cancellationToken);
            reading = VectorReading.Of(id, Checks, values);
            if (reading.IsUnanimous)
            {
                return (reading, FindAnyValue(values));
            }

            if (HasAnyAnswerChanged(earlierValues, values))
            {
                return null;
            }
        }

        // The replicas still differ after all reads, so this vector confirms its pattern.
        confirmationsByPattern[pattern] = confirmations + 1;
        return (reading, FindAnyValue(values));
    }

    private Task<Vector?[]> GetAllAsync(string id, CancellationToken cancellationToken) =>
        Task.WhenAll(replicas.Select(replica => replica.GetAsync(id, cancellationToken)));

    private static Vector? FindAnyValue(Vector?[] values) => Array.Find(values, value => value is not null);

    private bool HasAnyAnswerChanged(Vector?[] earlier, Vector?[] later)
    {
        for (var i = 0; i < replicas.Count; i++)
        {
            var hasAnswered = replicas[i].Failure is null;
            if (hasAnswered && !Equals(later[i], earlier[i]))
            {
                return true;
            }
        }

        return false;
    }
}
