using System.Buffers;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Heartbeats;

/// <summary>Bounds what 80 workers with 96 busy replicas each cost the leader.</summary>
public sealed class BusyFleetTests
{
    private const int MaxEntryBytes = 400 * 1024;
    private const ulong NewIndex = 1_000_000;

    private static readonly PlacementSnapshot State = BusyFleet.Create(workerCount: 80, shardCount: 2_560);
    private static readonly long NowUnixMs = State.ClockUnixMs + 10_000;

    private readonly PlacementStateMachine machine = new();
    private readonly HeartbeatBuffer buffer = new();

    public BusyFleetTests() => machine.Restore(State);

    [Fact]
    public void BufferedHeartbeats_AreAllWritten_InSmallEntries()
    {
        BufferAllHeartbeats();

        var entrySizes = new List<int>();
        while (entrySizes.Count < State.Workers.Count && buffer.BuildDueCommand(machine.Current, NowUnixMs) is { } due)
        {
            entrySizes.Add(Append([new Proposal(Guid.Empty, due)]));
        }

        entrySizes.Should().HaveCount(2).And.OnlyContain(size => size < MaxEntryBytes);
        AssertAllIndexesAreStored();
    }

    [Fact]
    public void Registrations_OfAllWorkers_FollowTheirOwnData_InSmallEntries()
    {
        BufferAllHeartbeats();

        var entrySizes = AppendInBatches(State.Workers.Keys.Select(BusyFleet.CreateRegistration));

        entrySizes.Should().HaveCount(4).And.OnlyContain(size => size < MaxEntryBytes / 2);
        AssertAllIndexesAreStored();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void WrittenHeartbeats_OfAllWorkers_GoIntoSmallEntries()
    {
        var entrySizes = AppendInBatches(CreateAllHeartbeats());

        entrySizes.Should().HaveCount(4).And.OnlyContain(size => size < MaxEntryBytes / 2);
        AssertAllIndexesAreStored();
    }

    private static IEnumerable<RecordHeartbeat> CreateAllHeartbeats() =>
        State.Workers.Keys.Select(id => BusyFleet.CreateHeartbeat(State, id, NewIndex));

    private void BufferAllHeartbeats()
    {
        foreach (var heartbeat in CreateAllHeartbeats())
        {
            _ = buffer.Record(heartbeat, buffer.Evaluate(State, heartbeat, key: null, NowUnixMs)!);
        }
    }

    private List<int> AppendInBatches(IEnumerable<Command> commands)
    {
        var queue = new ProposalQueue(1_000, TimeProvider.System, command => ApplyCost.Of(command, State));
        foreach (var command in commands)
        {
            _ = queue.Enqueue(new Proposal(Guid.Empty, command), CancellationToken.None);
        }

        var entrySizes = new List<int>();
        while (queue.Dequeue(int.MaxValue, maxCost: ApplyCost.MaxPerEntry) is { Count: > 0 } batch)
        {
            entrySizes.Add(Append([.. batch.Select(pending => pending.Proposal)]));
        }

        return entrySizes;
    }

    // Returns the size of the entry.
    private int Append(ImmutableArray<Proposal> proposals)
    {
        var batch = new CommandBatch(NowUnixMs, buffer.PrepareForLog(machine.Current, proposals, NowUnixMs));
        var entry = new ArrayBufferWriter<byte>();
        CommandBatchCodec.Write(batch, State.FeatureLevel, entry);
        _ = machine.Apply(batch, machine.Current.AppliedIndex + 1);
        return entry.WrittenCount;
    }

    private void AssertAllIndexesAreStored() => machine.Current.Workers.Values
        .SelectMany(worker => worker.Indexes!.Value)
        .Count(index => index.Applied == NewIndex)
        .Should().Be(3 * State.Shards.Count);
}
