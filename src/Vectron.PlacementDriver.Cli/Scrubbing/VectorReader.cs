using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Reads vectors from all replicas of a shard, and reads every difference again to rule out concurrent writes.</summary>
/// <remarks>
/// Reads are linearizable, so a difference that a write causes is gone at the next read, unless the same value is written and
/// deleted again and again. That is very unlikely to fool many reads in a row. Once the same replicas have differed like that in
/// a few vectors, a second read is enough.
/// </remarks>
internal sealed class VectorReader(IReadOnlyList<CopyProbe> replicas)
{
    private const int ThoroughReads = 16;
    private const int ThoroughlyReadVectors = 3;

    private readonly Dictionary<string, int> countsByPattern = new(StringComparer.Ordinal);

    /// <summary>Reads one vector.</summary>
    /// <returns>The answers and one of the values. Null if the replicas differed while the vector kept changing.</returns>
    public async Task<(VectorReading Reading, Vector? Value)?> ReadAsync(string id, CancellationToken cancellationToken)
    {
        var values = await GetAllAsync(id, cancellationToken);
        var reading = VectorReading.Of(id, replicas, values);
        var pattern = string.Join(' ', reading.Versions);
        var reads = countsByPattern.GetValueOrDefault(pattern) < ThoroughlyReadVectors ? ThoroughReads : 2;
        for (var count = 1; count < reads && !reading.IsUnanimous; count++)
        {
            var earlier = values;
            values = await GetAllAsync(id, cancellationToken);
            reading = VectorReading.Of(id, replicas, values);
            if (!reading.IsUnanimous && HasAnyAnswerChanged(earlier, values))
            {
                return null;
            }
        }

        countsByPattern[pattern] = countsByPattern.GetValueOrDefault(pattern) + (reading.IsUnanimous ? 0 : 1);
        return (reading, Array.Find(values, value => value is not null));
    }

    private bool HasAnyAnswerChanged(Vector?[] earlier, Vector?[] later) =>
        replicas.Where((replica, i) => replica.Failure is null && !Equals(later[i], earlier[i])).Any();

    private Task<Vector?[]> GetAllAsync(string id, CancellationToken cancellationToken) =>
        Task.WhenAll(replicas.Select(replica => replica.GetAsync(id, cancellationToken)));
}
