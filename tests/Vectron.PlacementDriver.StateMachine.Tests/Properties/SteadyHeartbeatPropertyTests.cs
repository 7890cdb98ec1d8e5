using CsCheck;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>
/// In any state, applying a heartbeat that <c>SteadyHeartbeat</c> classifies as steady changes only the worker's
/// heartbeat data: its last heartbeat time, its loads and its replica indexes.
/// </summary>
public sealed class SteadyHeartbeatPropertyTests
{
    private const ulong WorkerCount = 7;
    private const int VariantCount = 6;

    [Fact]
    [Trait("Category", "Long")]
    public void Evaluate_InAnyHistory_SteadyHeartbeatsChangeOnlyHeartbeatData()
    {
        var steadyCount = 0;
        var nonSteadyCount = 0;
        Gen.Select(History.Any, Gen.Int[0, VariantCount - 1].Array[8], Gen.Long[0, 40_000]).Seeded().Sample((history, variants, elapsedMs) =>
        {
            var machine = new PlacementStateMachine();
            machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest });
            History.Run(history, machine, (_, _, _, state) =>
            {
                for (var id = 1UL; id <= WorkerCount; id++)
                {
                    var heartbeat = BuildHeartbeat(state, id, variants[id]);
                    var unixMs = state.ClockUnixMs + elapsedMs;
                    if (SteadyHeartbeat.Evaluate(state, heartbeat, bufferedWorker: null, unixMs) is { } predictedWorker)
                    {
                        ShouldChangeOnlyHeartbeatData(state, heartbeat, predictedWorker, unixMs);
                        Interlocked.Increment(ref steadyCount);
                    }
                    else
                    {
                        Interlocked.Increment(ref nonSteadyCount);
                    }
                }
            });
        });

        steadyCount.Should().BePositive("the test proves nothing if no heartbeat is steady");
        nonSteadyCount.Should().BePositive();
    }

    // Builds a heartbeat that usually repeats the worker's previous report, possibly with a different load.
    private static RecordHeartbeat BuildHeartbeat(PlacementSnapshot state, ulong id, int variant)
    {
        var baseHeartbeat = Steps.BuildHeartbeat(state, id, variant);
        return variant < VariantCount / 2
            ? baseHeartbeat
            : baseHeartbeat with
            {
                Load = WorkerLoad.None with { VectorCount = variant },
                Leaders = [.. baseHeartbeat.RunningShards.Select(shard => new ShardLeaderReport(shard, state.GetReplica(state.Shards[shard], id).LeaderView))],
                Memberships = [],
                ShardLoads = [.. baseHeartbeat.RunningShards.Select(shard => new ShardLoad(shard, variant, 1_000))],
            };
    }

    private static void ShouldChangeOnlyHeartbeatData(PlacementSnapshot state, RecordHeartbeat heartbeat, Worker predictedWorker, long unixMs)
    {
        var machine = new PlacementStateMachine();
        machine.Restore(state);
        var outcome = machine.Apply(
            new CommandBatch(unixMs, [new Proposal(Guid.Empty, heartbeat)]), state.AppliedIndex + 1).Single();

        outcome.Should().Be(CommandOutcome.Accepted(heartbeat.WorkerId));
        var after = machine.Current;
        HashWithoutHeartbeatData(after, predictedWorker.Id).Should().Be(HashWithoutHeartbeatData(state, predictedWorker.Id));
        var actualWorker = after.Workers[predictedWorker.Id];
        predictedWorker.Should().BeEquivalentTo(actualWorker);
    }

    // Hashes the state without the fields that every entry or heartbeat updates. Idempotency keys are left out too,
    // because any entry can expire them.
    private static string HashWithoutHeartbeatData(PlacementSnapshot state, ulong workerId) => SnapshotCodec.ComputeHash(state with
    {
        AppliedIndex = 1,
        Revision = 1,
        ClockUnixMs = 1,
        Idempotency = IdempotencyLedger.Empty,
        Workers = state.Workers.SetItem(workerId, state.Workers[workerId] with
        {
            LastHeartbeatUnixMs = 1,
            Load = WorkerLoad.None,
            ShardLoads = [],
            Indexes = null,
        }),
    });
}
