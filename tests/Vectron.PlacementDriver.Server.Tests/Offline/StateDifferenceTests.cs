using Vectron.PlacementDriver.Server.Offline;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Offline;

/// <summary>Tests the lines of <c>diff</c>.</summary>
public sealed class StateDifferenceTests
{
    [Fact]
    public void Between_ChangedAndRemovedShards_ListsOldLinesAndThenNewOnes()
    {
        var before = BusyFleet.Create(workerCount: 3, shardCount: 200);
        var changed = before.Shards.Values.First() with { Epoch = 77 };
        var removedId = before.Shards.Keys.Last();
        var after = before with { Shards = before.Shards.SetItem(changed.Id, changed).Remove(removedId) };

        StateDifference.Between(before, after).Should().SatisfyRespectively(
            line => line.Should().Match($"- {{*\"id\":{changed.Id},*\"epoch\":1,*}}"),
            line => line.Should().Match($"- {{*\"id\":{removedId},*}}"),
            line => line.Should().Match($"+ {{*\"id\":{changed.Id},*\"epoch\":77,*}}"));
    }

    [Fact]
    public void Between_EqualStates_DoesNotKeepTheirText()
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 2_000);
        var textBytes = SnapshotCodec.GetLength(state);
        var encodingBytes = CountAllocatedBytes(() => SnapshotCodec.GetLength(state));
        var differences = new List<string>();

        var bytes = CountAllocatedBytes(() => differences.AddRange(StateDifference.Between(state, state)));

        bytes.Should().BeLessThan((3 * encodingBytes) + textBytes, "it encodes a state three times, and keeps hashes");
        differences.Should().BeEmpty();
    }

    private static long CountAllocatedBytes(Action action)
    {
        var bytesBefore = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - bytesBefore;
    }
}
