using System.Diagnostics;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>Creates collections, and asks for their routes at a constant rate without waiting for answers.</summary>
internal sealed class FleetGateway(string nodeAddress, int collectionCount) : IAsyncDisposable
{
    private const int ConcurrentCreations = 32;
    private const int MaxCreationAttempts = 20;

    private static readonly TimeSpan CallInterval = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource stopSource = new();
    private volatile GrpcChannel channel = GrpcChannel.ForAddress($"http://{nodeAddress}");
    private Task asking = Task.CompletedTask;

    /// <summary>Raised for each answer with routes, possibly on several threads at once.</summary>
    public event Action<GetCollectionStatusResponse>? Answered;

    /// <summary>The calls that create collections.</summary>
    public CallLog Creations { get; } = new("calls to create collections");

    /// <summary>The calls that ask for routes.</summary>
    public CallLog Routes { get; } = new("calls for routes");

    private PlacementService.PlacementServiceClient Client => new(channel);

    /// <summary>Changes to another node, and fails the calls in flight, as a proxy does.</summary>
    public void Reconnect(string address)
    {
        var former = channel;
        channel = GrpcChannel.ForAddress($"http://{address}");
        former.Dispose();
    }

    /// <summary>Creates all collections.</summary>
    public Task CreateCollectionsAsync(CancellationToken cancellationToken) => Parallel.ForAsync(
        0,
        collectionCount,
        new ParallelOptions { MaxDegreeOfParallelism = ConcurrentCreations, CancellationToken = cancellationToken },
        CreateCollectionAsync);

    /// <summary>Starts to ask for the routes of random collections.</summary>
    public void Start() => asking = AskRepeatedlyAsync();

    /// <summary>Stops asking, and cancels the calls in flight.</summary>
    public async Task StopAsync()
    {
        await stopSource.CancelAsync();
        await asking;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        channel.Dispose();
        stopSource.Dispose();
    }

    private static string GetName(int index) => $"docs-{index}";

    private async ValueTask CreateCollectionAsync(int index, CancellationToken cancellationToken)
    {
        var request = new CreateCollectionRequest { Name = GetName(index), Dimension = 4, Distance = "cosine" };
        for (var attempt = 0; attempt < MaxCreationAttempts; attempt++)
        {
            var created = await Creations.MeasureAsync(
                options => Client.CreateCollectionAsync(request, options), cancellationToken);
            if (created is not null)
            {
                return;
            }

            // A call that failed during an election may still have taken effect.
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            var list = await Creations.MeasureAsync(
                options => Client.ListCollectionsAsync(new ListCollectionsRequest(), options), cancellationToken);
            if (list is not null && list.Collections.Contains(request.Name))
            {
                return;
            }
        }

        throw new InvalidOperationException(
            $"{request.Name} could not be created: {string.Join("; ", Creations.DescribeFailures())}");
    }

    private async Task AskRepeatedlyAsync()
    {
        var calls = new List<Task>();
        var stopwatch = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(CallInterval);
        while (!stopSource.IsCancellationRequested)
        {
            // A busy machine drops ticks, so the clock decides how many calls are due.
            while (calls.Count < Math.Round(stopwatch.Elapsed / CallInterval))
            {
                calls.Add(AskAsync());
            }

            await timer.WaitForNextTickAsync();
        }

        await Task.WhenAll(calls);
    }

    private async Task AskAsync()
    {
        var request = new GetCollectionStatusRequest { Name = GetName(Random.Shared.Next(collectionCount)) };
        var response = await Routes.MeasureAsync(
            options => Client.GetCollectionStatusAsync(request, options), stopSource.Token);
        if (response is not null)
        {
            Answered?.Invoke(response);
        }
    }
}
