using System.Collections.Concurrent;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// Clients that each create one collection after another through the client library, until they are stopped. A write
/// that times out or is refused is recorded as a failure.
/// </summary>
internal sealed class PacedWriters : IAsyncDisposable
{
    private const int WriterCount = 3;

    // Limits each writer to 20 writes per second.
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<string> acknowledged = [];
    private readonly ConcurrentQueue<string> failures = [];
    private readonly CancellationTokenSource stop = new();
    private readonly Task allWriters;

    /// <param name="name">The prefix of the collection names.</param>
    /// <param name="addresses">The driver's addresses, in the order that the clients try them.</param>
    public PacedWriters(string name, params string[] addresses) =>
        allWriters = Task.WhenAll(Enumerable.Range(1, WriterCount).Select(writer => WriteAsync($"{name}-{writer}", [.. addresses])));

    /// <summary>The collections whose creation was acknowledged, in any order.</summary>
    public IReadOnlyCollection<string> Acknowledged => acknowledged;

    /// <summary>The error of each failed write.</summary>
    public IReadOnlyCollection<string> Failures => failures;

    /// <summary>Waits until this many more writes are acknowledged.</summary>
    public Task WaitForMoreAsync(int writes)
    {
        var target = acknowledged.Count + writes;
        return Eventually.TrueAsync(
            () => Task.FromResult(acknowledged.Count >= target),
            () => $"clients should keep writing; failed so far: {string.Join("; ", failures)}");
    }

    /// <summary>Stops the clients after their current writes.</summary>
    public async Task StopAsync()
    {
        await stop.CancelAsync();
        await allWriters;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stop.Dispose();
    }

    private async Task WriteAsync(string writer, string[] addresses)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses] });
        using var pace = new PeriodicTimer(WriteInterval);
        for (var number = 1; !stop.IsCancellationRequested; number++)
        {
            var request = new CreateCollectionRequest { Name = $"{writer}-{number}", Dimension = 8, Distance = "cosine" };
            try
            {
                await client.CreateCollectionAsync(request, cancellationToken: CancellationToken.None);
                acknowledged.Enqueue(request.Name);
            }
            catch (PlacementDriverException exception)
            {
                failures.Enqueue($"{request.Name}: {exception.Message}");
            }

            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }
}
