using System.Buffers;
using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>The estimated size of a large command is at least the size of its serialized log entry.</summary>
public sealed class CommandSizeEstimateTests
{
    private const int ItemCount = 1_000;

    public static TheoryData<Command> LargeCommands =>
    [
        EmptyHeartbeat with { RunningShards = [.. Enumerable.Repeat(ulong.MaxValue, ItemCount)] },
        EmptyHeartbeat with { Leaders = [.. Enumerable.Repeat(new ShardLeaderReport(ulong.MaxValue, ulong.MaxValue), ItemCount)] },
        EmptyHeartbeat with { Progress = [.. Enumerable.Repeat(new ShardProgressReport(ulong.MaxValue, ulong.MaxValue, ulong.MaxValue), ItemCount)] },
        EmptyHeartbeat with { Memberships = [.. Enumerable.Repeat(new ShardMembershipReport(ulong.MaxValue, ulong.MaxValue, [1, 2, 3]), ItemCount)] },
        EmptyHeartbeat with { Memberships = [new ShardMembershipReport(1, 1, [.. Enumerable.Repeat(ulong.MaxValue, ItemCount)])] },
        EmptyHeartbeat with { ShardLoads = [.. Enumerable.Repeat(new ShardLoad(ulong.MaxValue, ShardLoad.MaxVectors, ShardLoad.MaxMilliQueriesPerSecond), ItemCount)] },
        EmptyHeartbeat with { Origins = [.. Enumerable.Repeat(new OriginReport(ulong.MaxValue, ulong.MaxValue, false, ulong.MaxValue), ItemCount)] },
        new RegisterWorker(
            "w:1", "w:2", [.. Enumerable.Repeat(new string('c', 255), 64)], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), string.Empty),
        new CreateCollection("docs", 4, Distance.Dot)
        {
            Options = new CollectionOptions(1, 1, new(LongNames, LongNames, LongNames), false, false),
        },
        new MarkCopies(1, LargeIds),
        new MarkCopies(1, [1], LongNames),
        new RecordScrub([new ScrubbedShard(1, 1, CheckedWorkerIds: LargeIds, PoorIndexWorkerIds: LargeIds)]),
        new RecordScrub([new ScrubbedShard(1, 1, [], []) { MissedVectors = OddVectors, SettledVectors = OddVectors }]),
    ];

    private static ImmutableArray<ulong> LargeIds => [.. Enumerable.Repeat(ulong.MaxValue, ItemCount)];

    private static ImmutableArray<string> LongNames => [.. Enumerable.Repeat(new string('n', 255), 64)];

    private static ImmutableArray<MissedVector> OddVectors =>
        [.. Enumerable.Repeat(new MissedVector(ulong.MaxValue, new string('\0', 256)), 64)];

    private static RecordHeartbeat EmptyHeartbeat => new(1, WorkerLoad.None, [], [], [], []);

    [Theory]
    [MemberData(nameof(LargeCommands))]
    public void EstimateBytes_LargeCommand_IsAtLeastTheSizeOfItsEntry(Command command)
    {
        var entry = new ArrayBufferWriter<byte>();
        CommandBatchCodec.Write(new CommandBatch(0, [new Proposal(Guid.Empty, command)]), FeatureLevels.First, entry);

        command.EstimateBytes().Should().BeGreaterThanOrEqualTo(entry.WrittenCount);
    }
}
