using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>
/// A set of simulated workers that hold vectors and serve them over gRPC. They need a real driver that has no other
/// workers.
/// </summary>
public sealed class LiveWorkers : IAsyncDisposable
{
    private const int MaxHeartbeatRounds = 20;

    private readonly List<LiveWorker> workers = [];
    private readonly TimeProvider time;
    private readonly PlacementDriverClientOptions clientOptions;
    private readonly PlacementDriverClient driver;
    private readonly ShardGroups groups;

    /// <summary>Creates an empty set of workers.</summary>
    /// <param name="addresses">The driver's nodes, as host:port.</param>
    /// <param name="time">The workers' clock; the system clock by default. Heartbeats are always paced in real time.</param>
    public LiveWorkers(IEnumerable<string> addresses, TimeProvider? time = null)
    {
        this.time = time ?? TimeProvider.System;
        clientOptions = new() { Addresses = [.. addresses], CallTimeout = TimeSpan.FromMinutes(1) };
        driver = new PlacementDriverClient(clientOptions);
        groups = new ShardGroups(seed: 1, this.time);
    }

    /// <summary>The time between the heartbeats of each worker.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether workers that are added from now on announce the capability <c>dot</c>.</summary>
    public bool AnnounceDot { get; set; }

    /// <summary>Whether workers with <c>full_snapshots</c> that are added from now on have <c>rejoin</c> too.</summary>
    public bool SupportRejoin { get; set; }

    /// <summary>Whether workers that are added from now on report their vectors, and can split shards.</summary>
    public bool SupportSplits { get; set; }

    /// <summary>The workers in the order in which they were added.</summary>
    public IReadOnlyList<LiveWorker> All => workers;

    /// <summary>Returns the worker at an index of <see cref="All"/>.</summary>
    public LiveWorker this[int index] => workers[index];

    /// <summary>Starts workers that host replicas.</summary>
    /// <remarks>The default kind, <see cref="WorkerKind.Today"/>, simulates the current Vectron worker.</remarks>
    public async Task<ImmutableArray<LiveWorker>> AddAsync(int count, WorkerKind kind = WorkerKind.Today, CancellationToken cancellationToken = default)
    {
        for (var i = 0; i < count; i++)
        {
            await AddWorkerAsync(kind, isSearchOnly: false, cancellationToken);
        }

        return [.. workers.TakeLast(count)];
    }

    /// <summary>Starts a search-only worker. It gets only the vectors that are written from now on.</summary>
    public Task<LiveWorker> AddSearchOnlyAsync(CancellationToken cancellationToken = default) =>
        AddWorkerAsync(WorkerKind.Today, isSearchOnly: true, cancellationToken);

    /// <summary>
    /// Creates a collection. Returns once the driver knows every shard's leader and has told the workers who the
    /// leaders are.
    /// </summary>
    public async Task<LiveCollection> CreateCollectionAsync(
        string name, int dimension = 4, string distance = "cosine", CancellationToken cancellationToken = default)
    {
        var createRequest = new CreateCollectionRequest { Name = name, Dimension = dimension, Distance = distance };
        await driver.CreateCollectionAsync(createRequest, cancellationToken: cancellationToken);
        for (var round = 0; round < MaxHeartbeatRounds; round++)
        {
            await SendHeartbeatsAsync(cancellationToken);
            var statusRequest = new GetCollectionStatusRequest { Name = name };
            var answer = await driver.GetCollectionStatusAsync(statusRequest, cancellationToken: cancellationToken);
            var status = answer.Value;
            if (status.Shards.All(shard => shard.Ready))
            {
                // The responses to these heartbeats tell every worker who the leaders are.
                await SendHeartbeatsAsync(cancellationToken);

                // A replica that started after the election is in doubt until another one reports an unwritten shard.
                await SendHeartbeatsAsync(cancellationToken);
                return new LiveCollection(status, groups);
            }
        }

        throw new InvalidOperationException($"some shards of '{name}' have no leader after {MaxHeartbeatRounds} heartbeats of each worker");
    }

    /// <summary>Sends a heartbeat from each running worker now, so that the driver knows their progress.</summary>
    public async Task SendHeartbeatsAsync(CancellationToken cancellationToken = default)
    {
        foreach (var worker in workers)
        {
            await worker.SendHeartbeatAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await using (driver)
        {
            await Task.WhenAll(workers.Select(worker => worker.DisposeAsync().AsTask()));
        }
    }

    private async Task<LiveWorker> AddWorkerAsync(
        WorkerKind kind, bool isSearchOnly, CancellationToken cancellationToken)
    {
        // A worker gets its addresses when it first starts.
        var profile = new WorkerProfile(GrpcAddress: "", RaftAddress: "")
        {
            Kind = kind,
            AnnouncesDot = AnnounceDot,
            SupportsRejoin = SupportRejoin,
            SupportsSplits = SupportSplits && !isSearchOnly,
            IsSearchOnly = isSearchOnly,
            HeartbeatInterval = HeartbeatInterval,
            MembershipReportInterval = 3 * HeartbeatInterval,
        };
        var worker = new LiveWorker(profile, groups, clientOptions, time);
        workers.Add(worker);
        await worker.StartAsync(cancellationToken);
        return worker;
    }
}
