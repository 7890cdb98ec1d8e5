using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Tests.Replay;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Replays the recorded trace in virtual time against a driver that declares a worker down after 30 s of silence. In
/// the trace, a fourth worker joins, and worker 1 is silent for the last two minutes.
/// </summary>
public sealed class RecordedWorkerFailureTests
{
    private const string Victim = "worker@127.0.0.1:26202";
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private static readonly ClusterSettings Settings = ClusterSettings.Default with
    {
        // Early enough for the other workers to report twice before the recording ends.
        UnhealthyAfterMs = 20_000,
        DownAfterMs = 20_000,
        MaxMovesPerLeader = 16,
        MaxMovesPerWorker = 100,

        // The recorded workers cannot react to moves, so no move should start before worker 1 dies. Worker 4 is the
        // only spare worker, and this setting keeps the balancer from moving replicas to it.
        ReserveSpareWorker = 1,
    };

    [Fact]
    public void Replay_WorkerDeclaredDown_StartsRepairsWithinTheDiskLimitAndWaitsForMemberRemoval()
    {
        var maxReplicas = 0;
        var (state, victimId) = Replay(after => maxReplicas = Math.Max(maxReplicas, after.Shards.Values.Max(shard => (int?)shard.Replicas.Length) ?? 0));

        state.Shards.Should().HaveCount(16);
        state.Workers[victimId].IsDown.Should().BeTrue();
        state.MovingShards.Should().HaveCount(11, "the workers report half-full disks, so a 12th replica might push worker 4's disk usage above 85 %");
        foreach (var shard in state.MovingShards.Select(id => state.Shards[id]))
        {
            var move = shard.Move;
            (move!.Kind, move.SourceId, move.TargetId, move.RemovesFirst).Should().Be((MoveKind.Repair, victimId, 4UL, true));
            move.Phase.Should().Be(MovePhase.Removing, "the recorded leaders never report that the dead worker was removed");
            shard.Replicas.Should().HaveCount(2).And.NotContain(victimId);
            shard.Epoch.Should().Be(2);
        }

        state.Workers[4].Shards.Should().BeEmpty("no member is added before the dead one is removed");
        state.Workers[victimId].Shards.Should().HaveCount(16, "the dead worker's removal is not confirmed");
        maxReplicas.Should().Be(3, "no shard may ever have a fourth member");
    }

    private static (PlacementSnapshot State, ulong Victim) Replay(Action<PlacementSnapshot> onChanged)
    {
        var timeline = new Timeline(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
        using var driver = new VirtualDriver(timeline, Settings, (_, after) => onChanged(after));
        var workerIdMap = new WorkerIdMap();
        var victimId = "";
        var calls = TraceFile.Read(RecordedTrace.Path);
        for (var at = TickInterval; at <= calls[^1].At; at += TickInterval)
        {
            timeline.Schedule(at, driver.Tick);
        }

        foreach (var call in calls.Where(call => call.Method.Name is not "GetLeader" and not "ListCollections"))
        {
            timeline.Schedule(call.At, () =>
            {
                if (call.Request is CreateCollectionRequest creation)
                {
                    // The recorded workers report the recorded driver's shard ids.
                    driver.Apply(new CreateCollection(creation.Name, creation.Dimension, Distance.Cosine)
                    {
                        FirstShardId = 1,
                    });
                    return;
                }

                var (response, _, _) = driver.Call(workerIdMap.Translate(call.Request));
                if (call.Request is RegisterWorkerRequest)
                {
                    workerIdMap.AddMapping(call.Response as RegisterWorkerResponse, response as RegisterWorkerResponse);
                    victimId = call.Client == Victim ? ((RegisterWorkerResponse)response!).WorkerId : victimId;
                }
            });
        }

        while (timeline.RunNext())
        {
        }

        return (driver.Current, ulong.Parse(victimId, CultureInfo.InvariantCulture));
    }
}
