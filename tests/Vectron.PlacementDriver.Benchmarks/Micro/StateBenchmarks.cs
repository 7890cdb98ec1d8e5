using System.Buffers;
using BenchmarkDotNet.Attributes;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Benchmarks.Micro;

/// <summary>Measures the state machine, its codecs and its queries, with ten shards and thirty replicas per worker.</summary>
public class StateBenchmarks
{
    private const int HeartbeatsPerEntry = 64;

    private readonly ArrayBufferWriter<byte> output = new(1 << 20);
    private SyntheticState state = null!;
    private CommandBatch heartbeats = null!;
    private ReadOnlySequence<byte> heartbeatBytes;
    private RecordHeartbeat heartbeat = null!;
    private Worker worker = null!;
    private PlacementSnapshot snapshot = null!;
    private Collection collection = null!;
    private byte[] snapshotBytes = [];
    private ulong registrationCount;

    /// <summary>The number of workers.</summary>
    [Params(10, 1_000, 100_000)]
    public int Workers { get; set; }

    /// <summary>Builds the state.</summary>
    [GlobalSetup]
    public void BuildState()
    {
        state = SyntheticState.GetOrCreate(Workers);
        snapshot = state.StateMachine.Current;
        worker = snapshot.Workers[(ulong)(Workers / 2)];
        collection = snapshot.Collections.Values.First();
        heartbeat = state.CreateHeartbeat(worker.Id);
        heartbeats = state.CreateEntry(Enumerable.Range(0, HeartbeatsPerEntry).Select(i => state.CreateHeartbeat((ulong)((i * 7_919L % Workers) + 1))));
        CommandBatchCodec.Write(heartbeats, FeatureLevels.First, output);
        heartbeatBytes = new ReadOnlySequence<byte>(output.WrittenSpan.ToArray());
        using var stream = new MemoryStream();
        SnapshotCodec.Write(snapshot, stream);
        snapshotBytes = stream.ToArray();
    }

    /// <summary>Applies an entry with one heartbeat and publishes the new state.</summary>
    [Benchmark]
    public void ApplyHeartbeat() => state.Apply(state.CreateEntry([heartbeat]));

    /// <summary>Applies an entry with 64 heartbeats.</summary>
    [Benchmark(OperationsPerInvoke = HeartbeatsPerEntry)]
    public void ApplyHeartbeatBatch() => state.Apply(heartbeats);

    /// <summary>Applies the registration of a known worker.</summary>
    [Benchmark]
    public void ApplyRegisterWorker() => state.Apply(state.CreateEntry([SyntheticState.CreateRegistration((registrationCount++ % (ulong)Workers) + 1)]));

    /// <summary>Applies a command that is refused, which shows the fixed cost of an entry.</summary>
    [Benchmark]
    public void ApplyRefusedCreateCollection() => state.Apply(state.CreateEntry([new CreateCollection(collection.Name, 128, Distance.Cosine)]));

    /// <summary>Encodes an entry with 64 heartbeats.</summary>
    [Benchmark(OperationsPerInvoke = HeartbeatsPerEntry)]
    public int EncodeHeartbeat()
    {
        output.ResetWrittenCount();
        CommandBatchCodec.Write(heartbeats, FeatureLevels.First, output);
        return output.WrittenCount;
    }

    /// <summary>Decodes an entry with 64 heartbeats.</summary>
    [Benchmark(OperationsPerInvoke = HeartbeatsPerEntry)]
    public CommandBatch DecodeHeartbeat() => CommandBatchCodec.Read(heartbeatBytes);

    /// <summary>Finds the worker for a vector's id.</summary>
    [Benchmark]
    public object? FindRoute() => ShardRouter.Find(snapshot, collection, "vector-4711").Worker;

    /// <summary>Builds the assignment list for a heartbeat's response.</summary>
    [Benchmark]
    public int BuildAssignmentList()
    {
        output.ResetWrittenCount();
        AssignmentList.Write(snapshot, worker, output);
        return output.WrittenCount;
    }

    /// <summary>Writes a snapshot of the whole state.</summary>
    [Benchmark]
    public void WriteSnapshot() => SnapshotCodec.Write(snapshot, Stream.Null);

    /// <summary>Reads a snapshot of the whole state.</summary>
    [Benchmark]
    public PlacementSnapshot ReadSnapshot() => SnapshotCodec.Read(new MemoryStream(snapshotBytes));
}
