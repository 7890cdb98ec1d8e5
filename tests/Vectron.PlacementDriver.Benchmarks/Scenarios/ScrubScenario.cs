using System.Diagnostics;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Runs the real command line against serving workers. The phases last multiples of <c>--seconds</c>; with its default, the search
/// for false marks takes ten minutes.
/// </summary>
internal sealed class ScrubScenario() : Scenario("scrub", "how soon a running scrub finds missed writes, what it costs, and whether it blames sound copies")
{
    private const int Shards = 16;
    private const int VectorsPerShard = 1_000;
    private const int MissedWrites = 150;
    private const int MaxRestartsOfTarget = 2;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RestartInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Downtime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MarkLimit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan VisitLimit = TimeSpan.FromMinutes(2);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var (markSeconds, quietMs, scrubbedMs) = (new List<double>(), new List<double>(), new List<double>());
        for (var round = 0; round < run.Rounds; round++)
        {
            await using var fixture = await ScrubFixture.StartAsync(Shards, Shards * VectorsPerShard);
            await MeasureSearchesAsync(fixture, run.Duration, run);
            quietMs.AddRange(await MeasureSearchesAsync(fixture, 5 * run.Duration, run));

            // Each round has its fault at another point of the scrubber's cycle.
            await using var scrubber = fixture.StartScrubber();
            scrubbedMs.AddRange(await MeasureSearchesAsync(fixture, (5 + (5 * round)) * run.Duration, run));
            markSeconds.AddRange(await MeasureMarksAsync(fixture, scrubber, run));
            run.ReportProgress(FormattableString.Invariant($"round {round + 1} of {run.Rounds}: all marked after {markSeconds[^1]:F0} s"));
        }

        run.Record(new Figure("from a fault to the mark, 16 shards of 1,000 vectors that each miss about 150 writes", markSeconds, "s") { AtMost = 60 });
        run.Record(new Figure($"longest of these {markSeconds.Count} times", markSeconds, "s") { Percentile = 1 });
        foreach (var (name, percentile) in (ReadOnlySpan<(string, double)>)[("median", 0.5), ("99th percentile", 0.99)])
        {
            run.Record(new Figure($"search without a scrub, {name}", quietMs, "ms") { Percentile = percentile });
            run.Record(new Figure($"search during a scrub, {name}", scrubbedMs, "ms") { Percentile = percentile });
        }

        // Both take ten minutes and measure no times, so they run side by side.
        var load = ScrubLoad.MeasureAsync(Shards, Shards * VectorsPerShard, 200 * run.Duration, run.Cancellation);
        await Task.WhenAll(load, CountFalseMarksAsync(run));
        Array.ForEach(await load, figure => run.Record(figure));
    }

    // One write for each shard and second makes all shards due every minute, as in a cluster that is in use.
    private static async Task<List<double>> MeasureSearchesAsync(ScrubFixture fixture, TimeSpan duration, ScenarioRun run)
    {
        var (shards, random, times) = (await fixture.GetShardsAsync(), new Random(1), new List<double>());
        using var channel = GrpcChannel.ForAddress($"http://{fixture.Workers[0].Address}");
        var worker = new WorkerService.WorkerServiceClient(channel);
        using var timer = new PeriodicTimer(SearchInterval);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration && await timer.WaitForNextTickAsync(run.Cancellation);)
        {
            fixture.Docs.Write(times.Count % 3 == 0 ? 1 : 0);
            var shard = shards[times.Count % shards.Count];
            var request = new SearchRequest { ShardId = shard.ShardId, ShardEpoch = shard.Epoch, K = 10, Vector = { Enumerable.Range(0, shard.Dimension).Select(_ => random.NextSingle() - 0.5f) } };
            var start = Stopwatch.GetTimestamp();
            await worker.SearchAsync(request, cancellationToken: run.Cancellation);
            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return times;
    }

    private static async Task<List<double>> MeasureMarksAsync(ScrubFixture fixture, ChildProcess scrubber, ScenarioRun run)
    {
        var (victim, seconds) = (fixture.Workers[2], new List<double>());
        await victim.RunCutOffAsync(() => fixture.Docs.Write(Shards * MissedWrites));

        // Writes spread unevenly, so a shard may get few enough to catch up from its log.
        var damaged = fixture.Docs.VectorIds.Except(victim.GetVectorIds(fixture.Docs.Name)).Select(id => (fixture.Docs.GetShardId(id), victim.Id)).ToHashSet();
        for (var clock = Stopwatch.StartNew(); seconds.Count < damaged.Count; await Task.Delay(PollInterval, run.Cancellation))
        {
            fixture.Docs.Write(Shards / 2);
            var marks = await fixture.GetMarksAsync();
            if (clock.Elapsed > MarkLimit || !damaged.IsSupersetOf(marks))
            {
                throw new InvalidOperationException($"the marks after {clock.Elapsed} are {string.Join(' ', marks)}. The scrubber wrote:\n{scrubber.LastLines}");
            }

            seconds.AddRange(Enumerable.Repeat(clock.Elapsed.TotalSeconds, marks.Length - seconds.Count));
        }

        return seconds;
    }

    // With full snapshots, no restart or move loses a vector. So every mark is false, as is every poor index.
    private static async Task CountFalseMarksAsync(ScenarioRun run)
    {
        await using var fixture = await ScrubFixture.StartAsync(Shards, Shards * VectorsPerShard, workers: 4, WorkerKind.FullSnapshots);
        await fixture.Client.Admin.PauseSchedulingAsync(new() { Kind = "rebalance" }, null, run.Cancellation);
        await using var scrubber = fixture.StartScrubber();
        await using var load = fixture.Docs.StartLoad();
        var (marks, random, duration) = (new HashSet<(ulong, ulong)>(), new Random(1), 200 * run.Duration);
        var (drains, restarted, moves) = (0, new List<LiveWorker>(), 0);
        var (calls, lastVisit) = (0, TimeSpan.Zero);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration; await Task.Delay(PollInterval, run.Cancellation))
        {
            // A paused scrubber makes a few calls too.
            if (fixture.Workers.All.Sum(worker => worker.CallCount) is var count && count >= calls + VectorsPerShard)
            {
                (calls, lastVisit) = (count, clock.Elapsed);
            }

            ScrubFixture.RequireScrubbing(scrubber, isOnTime: clock.Elapsed - lastVisit < VisitLimit);
            var shards = await fixture.GetShardsAsync();
            marks.UnionWith(shards.SelectMany(shard => shard.Copies
                .Where(copy => copy.Marked || copy.PoorIndex)
                .Select(copy => (shard.ShardId, copy.WorkerId))));

            // A move raises its shard's epoch twice: it adds a member, then removes one.
            moves = shards.Sum(shard => (int)(shard.Epoch - 1) / 2);

            // One drain follows another. Each gets a new worker, because a shard never takes a former member back.
            if (drains == 0 || !shards.Any(shard => shard.Copies.Any(copy => copy.WorkerId == fixture.Workers[drains - 1].Id)))
            {
                await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots, run.Cancellation);
                await fixture.Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = $"{fixture.Workers[drains++].Id}" }, null, run.Cancellation);
            }

            if (clock.Elapsed >= (restarted.Count + 1) * RestartInterval)
            {
                restarted.Add(await RestartAsync([.. fixture.Workers.All.Skip(drains - 1)], restarted, random, run.Cancellation));
                run.ReportProgress($"{clock.Elapsed:mm\\:ss} of faults: {restarted.Count} restarts, {moves} moves, {marks.Count} false marks");
            }
        }

        calls = fixture.Workers.All.Sum(worker => worker.CallCount);
        if (moves == 0 || calls == 0)
        {
            throw new InvalidOperationException($"{moves} moves and {calls} calls of the scrub are too few to count false marks. The scrubber wrote:\n{scrubber.LastLines}");
        }

        run.Record(new Figure(FormattableString.Invariant($"false marks in {duration.TotalMinutes:0.#} min of writes, updates, deletes, restarts and moves"), [marks.Count]) { AtMost = 0 });
        run.Record(new Figure("calls of the scrub meanwhile", [calls]));
        run.Record(new Figure("restarts meanwhile", [restarted.Count]));
        run.Record(new Figure("moves meanwhile", [moves]));
    }

    // The newest worker must remain a target for the drain, and the driver gives no replicas to one that restarts too often.
    private static async Task<LiveWorker> RestartAsync(List<LiveWorker> workers, List<LiveWorker> restarted, Random random, CancellationToken cancellationToken)
    {
        var sparesNewest = restarted.Count(worker => worker == workers[^1]) >= MaxRestartsOfTarget;
        var victim = workers[random.Next(workers.Count - (sparesNewest ? 1 : 0))];
        await victim.StopAsync(cancellationToken);
        await Task.Delay(Downtime, cancellationToken);
        await victim.StartAsync(cancellationToken);
        return victim;
    }
}
