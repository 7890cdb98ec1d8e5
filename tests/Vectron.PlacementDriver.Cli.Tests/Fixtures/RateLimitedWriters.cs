using System.Collections.Concurrent;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>
/// Runs several clients that use the client library. Each client keeps creating collections until it is stopped. A
/// write that times out or is refused is recorded as a failure.
/// </summary>
internal sealed class RateLimitedWriters : IAsyncDisposable
{
    private const int WriterCount = 3;

    // Limits each writer to 20 writes per second.
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<string> acknowledged = [];
    private readonly ConcurrentQueue<string> failures = [];
    private readonly CancellationTokenSource stopSource = new();
    private readonly Task allWriters;

    /// <param name="namePrefix">The prefix of the collection names.</param>
    /// <param name="addresses">The driver's addresses, in the order that the clients try them.</param>
    public RateLimitedWriters(string namePrefix, params string[] addresses) =>
        allWriters = Task.WhenAll(Enumerable.Range(1, WriterCount).Select(writer => RunWriterAsync($"{namePrefix}-{writer}", [.. addresses])));

    /// <summary>The collections whose creation was acknowledged, in any order.</summary>
    public IReadOnlyCollection<string> AcknowledgedCollections => acknowledged;

    /// <summary>The error of each failed write.</summary>
    public IReadOnlyCollection<string> Failures => failures;

    /// <summary>Waits until the given number of additional writes is acknowledged.</summary>
    public Task WaitForMoreWritesAsync(int count)
    {
        var target = acknowledged.Count + count;
        return Eventually.TrueAsync(
            () => Task.FromResult(acknowledged.Count >= target),
            () => $"clients should keep writing; failed so far: {string.Join("; ", failures)}");
    }

    /// <summary>Stops the clients after their current writes.</summary>
    public async Task StopAsync()
    {
        await stopSource.CancelAsync();
        await allWriters;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopSource.Dispose();
    }

    private async Task RunWriterAsync(string writerName, string[] addresses)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses] });
        using var timer = new PeriodicTimer(WriteInterval);
        for (var number = 1; !stopSource.IsCancellationRequested; number++)
        {
            var request = new CreateCollectionRequest { Name = $"{writerName}-{number}", Dimension = 8, Distance = "cosine" };
            try
            {
                await client.CreateCollectionAsync(request, cancellationToken: CancellationToken.None);
                acknowledged.Enqueue(request.Name);
            }
            catch (PlacementDriverException exception)
            {
                failures.Enqueue($"{request.Name}: {exception.Message}");
            }

            await timer.WaitForNextTickAsync(CancellationToken.None);
        }
    }
}
