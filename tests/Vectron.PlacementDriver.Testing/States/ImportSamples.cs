using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Takeover;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>A sample import from another driver, and builders for its parts.</summary>
internal static class ImportSamples
{
    public static ImportCluster ValidImport { get; } = new(
        new string('a', 32),
        "old:6001",
        0,
        1,
        [Worker(1), Worker(2), Worker(7), Worker(9) with { SearchOnly = true }],
        [new ImportedReranker(4, "reranker:9190")],
        [Collection("docs", [Shard(5, 0, 99, 3, 1, 2, 7), Shard(3, 100, ulong.MaxValue, 1, 7, 2)])]);

    public static ImportCluster ImportWithShards(params ImportedShard[] shards) => ValidImport with { Collections = [Collection("docs", shards)] };

    public static ImportedWorker Worker(ulong id) => new(id, $"worker-{id}:9190", $"worker-{id}:9191", SearchOnly: false, Healthy: true);

    public static ImportedCollection Collection(string name, ImportedShard[] shards) => new(name, 4, Distance.Cosine, 3, [.. shards]);

    public static ImportedShard Shard(ulong id, ulong start, ulong end, ulong epoch, params ulong[] replicas) =>
        new(id, new KeyRange(start, end), epoch, [.. replicas], replicas.FirstOrDefault());
}
