using System.IO.Compression;
using Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;
using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <content>Fills the cluster, and prepares it for each row.</content>
internal sealed partial class SweepSite
{
    private const int ConcurrentCreations = 8;

    private static readonly string[] NodeArguments = ["-first-routes-wait", "0s"];
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(20);

    private int rowCount;

    /// <inheritdoc/>
    public IReadOnlyList<byte[]> BackupParts { get; private set; } = [];

    /// <inheritdoc/>
    public IReadOnlyList<ImportClusterRequest> ImportParts { get; private set; } = [];

    /// <summary>Starts the node and the workers, and creates the shape's collections.</summary>
    public async Task StartAsync()
    {
        FirstNode.Start();
        await FirstNode.WaitUntilReadyAsync();
        await fleet.StartAsync(cancellationToken);
        await KeepTheSchedulerStillAsync();
        await fleet.AddAsync(shape.Workers, cancellationToken);
        await CreateCollectionsAsync();

        // The workers learn of their shards, start them, and take writes.
        await SendHeartbeatsAsync();
        await SendHeartbeatsAsync();
        await fleet.SendHeartbeatsAsync(hasWrites: true, cancellationToken);

        // One empty worker in each zone gives the plans something to move.
        await fleet.AddAsync(SweepFleet.ZoneCount, cancellationToken);
        var inFirstZone = Enumerable.Range(shape.Workers + 1, SweepFleet.ZoneCount)
            .Single(id => id % SweepFleet.ZoneCount == 1);
        Facts["EMPTY_WORKER"] = $"{inFirstZone}";
        Facts["SHARD"] = $"{ShardsOfFirstWorker.Min(shard => shard.ShardId)}";
        Facts["FILLED_NODE"] = FirstNode.Addresses.Grpc;
        Facts["HTTP_PORT"] = FirstNode.Addresses.Http.Split(':')[1];
        Facts["RERANKER_ADDRESS"] = $"127.0.0.1:{FreePorts.Take()}";
        await SweepRow.Rpc(new RegisterRerankerRequest { GrpcAddress = Facts["RERANKER_ADDRESS"] }).Run(this);
        await SaveForRecoveryAsync();
    }

    /// <summary>Gives a row an empty folder, and a state for which the node has stored no answers.</summary>
    public async Task BeginRowAsync(SweepRow row)
    {
        Facts["FOLDER"] = Directory.CreateDirectory(Path.Combine(directory, $"row-{++rowCount}")).FullName;
        if (sinceHeartbeats.Elapsed > LongestSilence)
        {
            await SendHeartbeatsAsync();
        }

        if (row.NeedsEmptyCluster)
        {
            emptyCluster = await ProcessCluster.StartAsync(1, NodeArguments);
            return;
        }

        var change = new SetDeleteProtectionRequest { Collection = "switch", DeleteProtected = rowCount % 2 == 1 };
        await SweepRow.Rpc(change).Run(this);
    }

    /// <summary>Ends the row's empty cluster, if it has one.</summary>
    public async Task EndRowAsync()
    {
        if (Interlocked.Exchange(ref emptyCluster, null) is { } used)
        {
            await used.DisposeAsync();
        }
    }

    // The workers are silent for long, and would never finish a move.
    private async Task KeepTheSchedulerStillAsync()
    {
        _ = await Eventually.ResultAsync(
            GetStatusAsync, status => status.FeatureLevel == status.NewestFeatureLevel);
        const long HourMs = 3_600_000;
        var settings = new UpdateSettingsRequest
        {
            Values = { ["unhealthy_after_ms"] = HourMs, ["down_after_ms"] = 2 * HourMs, ["newcomer_wait_ms"] = 0 },
        };
        await SweepRow.Rpc(settings).Run(this);
        foreach (var kind in (string[])["repair", "drain", "rebalance", "leader-balance"])
        {
            await SweepRow.Rpc(new PauseSchedulingRequest { Kind = kind }).Run(this);
        }
    }

    private Task<GetClusterStatusResponse> GetStatusAsync() =>
        FirstNode.ClusterClient.GetClusterStatusAsync(new(), cancellationToken: cancellationToken).ResponseAsync;

    private async Task CreateCollectionsAsync()
    {
        // The client repeats a creation that a busy node refuses.
        await using var client = new PlacementDriverClient(
            new PlacementDriverClientOptions { Addresses = [FirstNode.Addresses.Grpc], CallTimeout = CallTimeout });
        var requests = Enumerable.Range(0, shape.Collections).Select(index => new CreateCustomCollectionRequest
        {
            Name = index == 0 ? "first" : $"collection-{index}",
            Dimension = 4,
            Shards = shape.ShardsPerCollection,
            Rules = shape.HasOwnRules ? new() { ReplicationFactor = 3, AvoidZones = { $"closed-{index}" } } : null,
        });
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = ConcurrentCreations,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(
            requests
                .Append(new() { Name = "small", Dimension = 4, Shards = ISweepSite.SmallShardCount })
                .Append(new() { Name = "switch", Dimension = 4, Shards = 1 }),
            options,
            async (request, token) => await client.Admin.CreateCustomCollectionAsync(request, call: null, token));
    }

    private async Task SaveForRecoveryAsync()
    {
        Facts["BACKUPS"] = Directory.CreateDirectory(Path.Combine(directory, "backups")).FullName;
        await RunCommandAsync("backup BACKUPS/filled.jsonl", maySayNo: false);
        using var compressed = new MemoryStream();
        await using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal))
        {
            var backup = await File.ReadAllBytesAsync(Facts.Fill("BACKUPS/filled.jsonl"), cancellationToken);
            await gzip.WriteAsync(backup, cancellationToken);
        }

        BackupParts = [.. compressed.ToArray().Chunk(RestoreRule.MaxPartBytes)];
        var state = await OldDriverReader.ReadAsync(FirstNode.Addresses.Grpc, CallTimeout, cancellationToken);
        ImportParts = ImportRequestBuilder.Build(state, replicationFactor: null, source: "the sweep");
    }
}
