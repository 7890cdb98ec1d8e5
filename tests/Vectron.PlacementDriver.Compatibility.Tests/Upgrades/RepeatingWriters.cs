using System.Collections.Concurrent;
using System.Globalization;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Clients that send each write twice with the same idempotency key, the second time through another node, as if the
/// first answer had been lost. Both answers must be equal.
/// </summary>
internal sealed class RepeatingWriters : IAsyncDisposable
{
    // Limits the rate to 40 writes per second and node.
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(50);

    // Each client uses its own range of values, because an update to the current value would not change the state.
    private const int FirstHistoryKept = 10_000;
    private const int ValuesPerClient = 10_000;

    private readonly ConcurrentQueue<string> registered = [];
    private readonly ConcurrentQueue<string> failures = [];
    private readonly CancellationTokenSource stop = new();
    private readonly Task writers;

    public RepeatingWriters(string name, IReadOnlyList<string> addresses) =>
        writers = Task.WhenAll(addresses.Select((_, i) =>
            WriteAsync($"{name}-{i}", FirstHistoryKept + (i * ValuesPerClient), addresses[i], addresses[(i + 1) % addresses.Count])));

    /// <summary>Addresses of the rerankers whose registration was acknowledged.</summary>
    public IReadOnlyCollection<string> Registered => registered;

    /// <summary>The writes that failed, or got a different answer the second time.</summary>
    public IReadOnlyCollection<string> Failures => failures;

    /// <summary>Waits until this many more writes are acknowledged.</summary>
    public Task WaitForMoreAsync(int writes)
    {
        var target = registered.Count + writes;
        return Eventually.TrueAsync(
            () => Task.FromResult(registered.Count >= target),
            () => $"clients should keep writing; failed so far: {string.Join("; ", failures)}");
    }

    /// <summary>Stops the clients after their current writes.</summary>
    public async Task StopAsync()
    {
        await stop.CancelAsync();
        await writers;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stop.Dispose();
    }

    private async Task WriteAsync(string writer, int firstValue, string first, string second)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [first, second] });
        await using var other = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [second, first] });
        using var pace = new PeriodicTimer(WriteInterval);
        for (var number = 1; !stop.IsCancellationRequested; number++)
        {
            var address = string.Create(CultureInfo.InvariantCulture, $"{writer}-{number}:6301");
            var reranker = new RegisterRerankerRequest { GrpcAddress = address };
            if (await WriteTwiceAsync(address, async call => (await client.RegisterRerankerAsync(reranker, call)).Value.RerankerId, async call => (await other.RegisterRerankerAsync(reranker, call)).Value.RerankerId))
            {
                registered.Enqueue(address);
            }

            // Each update creates a new revision, unless it is recognized as a repeat.
            var settings = new UpdateSettingsRequest { By = writer, Values = { ["history_kept"] = firstValue + (number % ValuesPerClient) } };
            await WriteTwiceAsync(
                $"settings of {writer}", async call => (await client.Admin.UpdateSettingsAsync(settings, call)).Value.Revision, async call => (await other.Admin.UpdateSettingsAsync(settings, call)).Value.Revision);
            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    private async Task<bool> WriteTwiceAsync<T>(string description, Func<PlacementCallOptions, Task<T>> write, Func<PlacementCallOptions, Task<T>> repeatWrite)
    {
        var call = new PlacementCallOptions { IdempotencyKey = Guid.NewGuid().ToString("N") };
        try
        {
            var (firstAnswer, secondAnswer) = (await write(call), await repeatWrite(call));
            if (EqualityComparer<T>.Default.Equals(firstAnswer, secondAnswer))
            {
                return true;
            }

            failures.Enqueue($"{description}: the first answer was {firstAnswer}, but the second was {secondAnswer}");
        }
        catch (PlacementDriverException failed)
        {
            failures.Enqueue($"{description}: {failed.Message}");
        }

        return false;
    }
}
