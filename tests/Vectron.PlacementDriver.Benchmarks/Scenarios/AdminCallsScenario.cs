using System.Collections.Immutable;
using System.Globalization;
using System.Runtime;
using Grpc.Core;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures what each admin call costs in a large cluster that needs far more moves than a forecast can hold. The server runs
/// in this process with its log in memory, so the figures include the client. It is a follower, so that no leader task runs.
/// </summary>
internal sealed class AdminCallsScenario() : Scenario("admin-calls", "every admin call with 10,000 workers, 100,000 shards, a zone down and rules")
{
    private const int WorkerCount = 10_000;

    // Lets the server's background work on a new state end before a call is measured.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMilliseconds(300);

    // Zone z0 is down. Without trust_replicas, most moves are refused, and the refusals have a cost of their own.
    private static readonly (string Name, string AvoidedZone, bool TrustsReplicas)[] Variants =
        [("avoid z0", "z0", true), ("avoid z1", "z1", true), ("no trust", "z1", false)];

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var host = new InMemoryReplicationHost(TimeProvider.System);
        host.UpdateStatus(status => status with { Role = RaftRole.Follower });
        var balanced = Scatter(SyntheticState.GetOrCreate(Math.Min(WorkerCount, run.MaxWorkers), run.ReportProgress).StateMachine.Current);
        await using var server = await RunningServer.StartAsync(host, TimeProvider.System);
        var (times, sizes) = (new List<Figure>(), new List<Figure>());
        var revision = balanced.Revision;
        var states = Array.ConvertAll(Variants, variant => (variant.Name, State: CreateState(balanced, variant.AvoidedZone, variant.TrustsReplicas)));

        // Without a warm-up, the first calls would run unoptimized code.
        foreach (var (_, state) in states)
        {
            foreach (var (_, call) in AdminCalls.List(server))
            {
                await MeasureAsync(state, call, TimeSpan.Zero);
            }
        }

        foreach (var (variant, state) in states)
        {
            foreach (var (name, call) in AdminCalls.List(server))
            {
                var costs = new List<(double Milliseconds, double Megabytes, StatusCode Result)>();
                for (var round = 0; round < run.Rounds; round++)
                {
                    costs.Add(await MeasureAsync(state, call, SettlingTime));
                }

                times.Add(new Figure($"processor time of the costliest admin call ({name})", [.. costs.Select(cost => cost.Milliseconds)], "ms") { AtMost = 500 });
                sizes.Add(new Figure($"memory that an admin call allocates at most ({name})", [.. costs.Select(cost => cost.Megabytes)], "MB") { AtMost = 200 });
                run.ReportProgress(FormattableString.Invariant($"{variant}, {name}: {times[^1].Value:F0} ms, {sizes[^1].Value:F0} MB, {costs[^1].Result}"));
            }
        }

        run.Record(times.MaxBy(figure => figure.Value)!);
        run.Record(sizes.MaxBy(figure => figure.Value)!);

        async Task<(double Milliseconds, double Megabytes, StatusCode Result)> MeasureAsync(PlacementSnapshot state, Func<Task> call, TimeSpan settlingTime)
        {
            // A new revision keeps the server from sharing an earlier answer.
            host.Restore(state with { Revision = revision += 100, AppliedIndex = host.Status.LastIndex, ClockUnixMs = host.NowUnixMs });
            await Task.Delay(settlingTime, run.Cancellation);
            var (processorTime, bytes) = (GetProcessorTime(), GC.GetTotalAllocatedBytes());
            var result = await CallAsync(call);
            return ((GetProcessorTime() - processorTime).TotalMilliseconds, (GC.GetTotalAllocatedBytes() - bytes) / 1e6, result);
        }
    }

    // The JIT compiler keeps optimizing long after the warm-up. That is no cost of a call, and a native node does not have it.
    private static TimeSpan GetProcessorTime() => Environment.CpuUsage.TotalTime - JitInfo.GetCompilationTime();

    // A refusal has a cost too, so it is measured like an answer.
    private static async Task<StatusCode> CallAsync(Func<Task> call)
    {
        try
        {
            await call();
            return StatusCode.OK;
        }
        catch (RpcException refusal) when (refusal.StatusCode is StatusCode.FailedPrecondition or StatusCode.Aborted)
        {
            return refusal.StatusCode;
        }
    }

    // In a real cluster, consecutive shards are on unrelated workers, and have been written to. Both cost cache misses.
    private static PlacementSnapshot Scatter(PlacementSnapshot state)
    {
        var random = new Random(1);
        var zones = state.Workers.Keys.GroupBy(id => id % 3).Select(zone => zone.ToArray()).ToArray();
        var workersPerZone = zones.Min(zone => zone.Length);
        Shard[] shards = [.. state.Shards.Values.Select((shard, position) =>
        {
            Array.ForEach(position % workersPerZone == 0 ? zones : [], random.Shuffle);
            ImmutableArray<ulong> replicas = [.. zones.Select(zone => zone[position % workersPerZone])];
            var leaderId = replicas[position % replicas.Length];
            return shard with { Replicas = replicas, BootstrapMembers = replicas, LeaderId = leaderId, LeaderViews = [.. replicas.Select(_ => leaderId)] };
        })];
        var shardIds = shards.SelectMany(shard => shard.Replicas, (shard, workerId) => (workerId, shard.Id)).ToLookup(replica => replica.workerId, replica => replica.Id);
        return state with
        {
            Shards = state.Shards.SetItems(shards.Select(shard => KeyValuePair.Create(shard.Id, shard))),
            Workers = state.Workers.SetItems(state.Workers.Values.Select(worker => KeyValuePair.Create(
                worker.Id, worker with { Shards = [.. shardIds[worker.Id]], Indexes = [.. shardIds[worker.Id].Select(id => new ReplicaIndex(id, 100))] }))),
        };
    }

    private static PlacementSnapshot CreateState(PlacementSnapshot balanced, string avoidedZone, bool trustsReplicas)
    {
        var state = balanced with
        {
            Settings = balanced.Settings with { TrustReplicas = trustsReplicas ? 1 : 0, MaxShards = 1_000_000 },
            Workers = balanced.Workers.SetItems(balanced.Workers.Values.Select(worker => KeyValuePair.Create(
                worker.Id, worker with { Location = new WorkerLocation("", string.Create(CultureInfo.InvariantCulture, $"z{worker.Id % 3}"), "") }))),
            Collections = balanced.Collections.SetItems(balanced.Collections.Values.Select(collection => KeyValuePair.Create(
                collection.Name, collection with { Placement = new CollectionPlacement([], [], [avoidedZone]) }))),
        };
        return MovePlan.CreateHypotheticalState(state, [], new SortedSet<ulong>(state.Workers.Keys.Where(id => id % 3 == 0)));
    }
}
