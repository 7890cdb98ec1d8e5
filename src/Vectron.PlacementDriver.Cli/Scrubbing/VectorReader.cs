using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Reads vectors from all replicas of a shard, and reads every difference again to rule out concurrent writes.</summary>
/// <remarks>
/// Reads are linearizable, so a difference that a concurrent write causes is gone at the next read. Only a client that
/// keeps writing and deleting the same value could repeat the difference, and hardly <see cref="ThoroughReads"/> times
/// in a row. A "pattern" says which replicas agree and which lack the vector. Once a few vectors have confirmed a
/// pattern, further vectors with that pattern are read only twice.
/// </remarks>
internal sealed class VectorReader(IReadOnlyList<CopyProbe> replicas)
{
    private const int ThoroughReads = 16;
    private const int QuickReads = 2;
    private const int ThoroughlyReadVectors = 3;

    private readonly Dictionary<string, int> countsByPattern = new(StringComparer.Ordinal);

    /// <summary>Reads one vector.</summary>
    /// <returns>The answers and one of the values. Null if the replicas differed while the vector kept changing.</returns>
    public async Task<(VectorReading Reading, Vector? Value)?> ReadAsync(string id, CancellationToken cancellationToken)
    {
        var values = await GetAllAsync(id, cancellationToken);
        var reading = VectorReading.Of(id, replicas, values);
        var pattern = string.Join(' ', reading.Versions);
        var isPatternConfirmed = countsByPattern.GetValueOrDefault(pattern) >= ThoroughlyReadVectors;
        var reads = isPatternConfirmed ? QuickReads : ThoroughReads;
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

        // The vector confirms its pattern only if the replicas still differ after all reads.
        countsByPattern[pattern] = countsByPattern.GetValueOrDefault(pattern) + (reading.IsUnanimous ? 0 : 1);
        return (reading, Array.Find(values, value => value is not null));
    }

    private bool HasAnyAnswerChanged(Vector?[] earlier, Vector?[] later) =>
        replicas.Where((replica, i) => replica.Failure is null && !Equals(later[i], earlier[i])).Any();

    private Task<Vector?[]> GetAllAsync(string id, CancellationToken cancellationToken) =>
        Task.WhenAll(replicas.Select(replica => replica.GetAsync(id, cancellationToken)));
}
