using CsCheck;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Properties;

/// <summary>
/// After any history, applying a heartbeat that was classified as steady changes only the worker's heartbeat data.
/// </summary>
public sealed class SteadyHeartbeatPropertyTests
{
    private const ulong Workers = 7;
    private const int Kinds = 6;

    [Fact]
    public void Evaluate_InAnyHistory_SteadyHeartbeatsChangeOnlyHeartbeatData()
    {
        var steadyCount = 0;
        var otherCount = 0;
        Gen.Select(History.Any, Gen.Int[0, Kinds - 1].Array[8], Gen.Long[0, 40_000]).Sample((history, kinds, passedMs) =>
        {
            var machine = new PlacementStateMachine();
            machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest });
            History.Run(history, machine, (_, _, _, state) =>
            {
                for (var id = 1UL; id <= Workers; id++)
                {
                    var heartbeat = BuildHeartbeat(state, id, kinds[id]);
                    var unixMs = state.ClockUnixMs + passedMs;
                    if (SteadyHeartbeat.Evaluate(state, heartbeat, heard: null, unixMs) is { } evaluated)
                    {
                        ShouldChangeOnlyHeartbeatData(state, heartbeat, evaluated, unixMs);
                        Interlocked.Increment(ref steadyCount);
                    }
                    else
                    {
                        Interlocked.Increment(ref otherCount);
                    }
                }
            });
        });

        steadyCount.Should().BePositive("the test proves nothing if no heartbeat is steady");
        otherCount.Should().BePositive();
    }

    // Builds a heartbeat that usually repeats the worker's previous report, possibly with a different load.
    private static RecordHeartbeat BuildHeartbeat(PlacementSnapshot state, ulong id, int kind)
    {
        var baseHeartbeat = Steps.HeartbeatOf(state, id, kind);
        return kind < Kinds / 2
            ? baseHeartbeat
            : baseHeartbeat with
            {
                Load = WorkerLoad.None with { VectorCount = kind },
                Leaders = [.. baseHeartbeat.RunningShards.Select(shard => new ShardLeaderReport(shard, state.Shards[shard].LeaderViewOf(id)))],
                Memberships = [],
                ShardLoads = [.. baseHeartbeat.RunningShards.Select(shard => new ShardLoad(shard, kind, 1_000))],
            };
    }

    private static void ShouldChangeOnlyHeartbeatData(PlacementSnapshot state, RecordHeartbeat heartbeat, Worker evaluated, long unixMs)
    {
        var machine = new PlacementStateMachine();
        machine.Restore(state);
        var outcome = machine.Apply(
            new CommandBatch(unixMs, [new Proposal(Guid.Empty, heartbeat)]), state.AppliedIndex + 1).Single();

        outcome.Should().Be(CommandOutcome.Accepted(heartbeat.WorkerId));
        var after = machine.Current;
        HashWithoutHeartbeatData(after, evaluated.Id).Should().Be(HashWithoutHeartbeatData(state, evaluated.Id));
        var applied = after.Workers[evaluated.Id];
        evaluated.Should().BeEquivalentTo(applied);
    }

    // Hashes the state without the fields that every entry or heartbeat updates. Idempotency keys are left out too,
    // because any entry can expire them.
    private static string HashWithoutHeartbeatData(PlacementSnapshot state, ulong workerId) => SnapshotCodec.Hash(state with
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
