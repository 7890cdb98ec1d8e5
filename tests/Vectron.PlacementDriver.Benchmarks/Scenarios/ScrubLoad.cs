using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the calls that a running scrub makes to workers that get one write a second in total.</summary>
internal static class ScrubLoad
{
    private static readonly TimeSpan WriteInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PassLimit = TimeSpan.FromMinutes(5);

    /// <summary>Returns a figure for each worker. Fails if due shards are not scrubbed.</summary>
    public static async Task<Figure[]> MeasureAsync(
        int shards, int vectors, TimeSpan duration, CancellationToken cancellationToken)
    {
        await using var fixture = await ScrubFixture.StartAsync(shards, vectors);

        // The driver must know of the writes that filled the shards, or they would cause a second pass.
        await Testing.Eventually.ResultAsync(fixture.GetShardsAsync, all => all.All(shard => !shard.NeverWritten));
        await using var scrubber = fixture.StartScrubber();
        await WriteAsync(fixture, scrubber, TimeSpan.Zero, cancellationToken);
        var callsBefore = fixture.Workers.All.Select(worker => worker.CallCount).ToArray();

        // The next pass falls due just as ten minutes end. It counts in full, or the figure would be close to zero.
        await WriteAsync(fixture, scrubber, duration, cancellationToken);
        var period = FormattableString.Invariant($"{duration.TotalMinutes:0.#} min after the first pass");
        return
        [
            .. fixture.Workers.All.Zip(callsBefore, (worker, before) => new Figure(
                $"calls a second to worker {worker.Id}, {shards} shards, one write a second, {period}",
                [(worker.CallCount - before) / duration.TotalSeconds])
            {
                AtMost = 20,
            }),
        ];
    }

    // Writes for the duration, and then until no shard is due.
    private static async Task WriteAsync(
        ScrubFixture fixture, ChildProcess scrubber, TimeSpan duration, CancellationToken cancellationToken)
    {
        var (clock, due) = (Stopwatch.StartNew(), new DescribeCopiesRequest { Due = 1 });
        using var timer = new PeriodicTimer(WriteInterval);
        while (clock.Elapsed < duration
            || (await fixture.Client.Admin.DescribeCopiesAsync(due, null, cancellationToken)).Value.Shards.Count > 0)
        {
            ScrubFixture.RequireScrubbing(scrubber, isOnTime: clock.Elapsed < duration + PassLimit);
            fixture.Docs.Write(1);
            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }
}
