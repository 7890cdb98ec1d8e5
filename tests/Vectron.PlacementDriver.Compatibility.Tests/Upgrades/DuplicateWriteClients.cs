using System.Collections.Concurrent;
using System.Globalization;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Clients that send each write twice with the same idempotency key, the second time through another node, as if the
/// first response had been lost. Both responses must be equal.
/// </summary>
internal sealed class DuplicateWriteClients : IAsyncDisposable
{
    // Limits the rate to 40 writes per second per node.
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(50);

    // Every update of the history_kept setting must change the state, so it must differ from the current value.
    // That is why each client has its own range of values.
    private const int FirstSettingValue = 10_000;
    private const int SettingValuesPerClient = 10_000;

    private readonly ConcurrentQueue<string> registeredAddresses = [];
    private readonly ConcurrentQueue<string> failures = [];
    private readonly CancellationTokenSource stopSource = new();
    private readonly Task writers;

    public DuplicateWriteClients(string namePrefix, IReadOnlyList<string> addresses) =>
        writers = Task.WhenAll(addresses.Select((_, i) =>
            RunWriterAsync($"{namePrefix}-{i}", FirstSettingValue + (i * SettingValuesPerClient), addresses[i], addresses[(i + 1) % addresses.Count])));

    /// <summary>Addresses of the rerankers whose registration was acknowledged.</summary>
    public IReadOnlyCollection<string> RegisteredAddresses => registeredAddresses;

    /// <summary>The writes that failed, or got a different response the second time.</summary>
    public IReadOnlyCollection<string> Failures => failures;

    /// <summary>Waits until the given number of additional writes is acknowledged.</summary>
    public Task WaitForMoreWritesAsync(int count)
    {
        var target = registeredAddresses.Count + count;
        return Eventually.TrueAsync(
            () => Task.FromResult(registeredAddresses.Count >= target),
            () => $"clients should keep writing; failed so far: {string.Join("; ", failures)}");
    }

    /// <summary>Stops the clients after their current writes.</summary>
    public async Task StopAsync()
    {
        await stopSource.CancelAsync();
        await writers;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopSource.Dispose();
    }

    private async Task RunWriterAsync(string writerName, int firstValue, string firstAddress, string secondAddress)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [firstAddress, secondAddress] });
        await using var repeatClient = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [secondAddress, firstAddress] });
        using var timer = new PeriodicTimer(WriteInterval);
        for (var number = 1; !stopSource.IsCancellationRequested; number++)
        {
            var address = string.Create(CultureInfo.InvariantCulture, $"{writerName}-{number}:6301");
            var reranker = new RegisterRerankerRequest { GrpcAddress = address };
            if (await WriteTwiceAsync(address, async callOptions => (await client.RegisterRerankerAsync(reranker, callOptions)).Value.RerankerId, async callOptions => (await repeatClient.RegisterRerankerAsync(reranker, callOptions)).Value.RerankerId))
            {
                registeredAddresses.Enqueue(address);
            }

            // Each update creates a new revision, unless it is recognized as a repeat.
            var settings = new UpdateSettingsRequest { By = writerName, Values = { ["history_kept"] = firstValue + (number % SettingValuesPerClient) } };
            await WriteTwiceAsync(
                $"settings of {writerName}", async callOptions => (await client.Admin.UpdateSettingsAsync(settings, callOptions)).Value.Revision, async callOptions => (await repeatClient.Admin.UpdateSettingsAsync(settings, callOptions)).Value.Revision);
            await timer.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    private async Task<bool> WriteTwiceAsync<T>(string description, Func<PlacementCallOptions, Task<T>> write, Func<PlacementCallOptions, Task<T>> repeatWrite)
    {
        var callOptions = new PlacementCallOptions { IdempotencyKey = Guid.NewGuid().ToString("N") };
        try
        {
            var (firstResponse, secondResponse) = (await write(callOptions), await repeatWrite(callOptions));
            if (EqualityComparer<T>.Default.Equals(firstResponse, secondResponse))
            {
                return true;
            }

            failures.Enqueue($"{description}: the first response was {firstResponse}, but the second was {secondResponse}");
        }
        catch (PlacementDriverException exception)
        {
            failures.Enqueue($"{description}: {exception.Message}");
        }

        return false;
    }
}
