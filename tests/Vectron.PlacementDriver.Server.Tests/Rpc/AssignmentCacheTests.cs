using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class AssignmentCacheTests
{
    // All three workers get the same list.
    private static readonly PlacementSnapshot State = BusyFleet.Create(workerCount: 3, shardCount: 96);
    private static readonly int ListBytes = new AssignmentCache().GetAssignmentsJson(State, State.Workers[1]).Length;

    [Fact]
    public void FullCache_KeepsItsLists()
    {
        var cache = new AssignmentCache(maxBytes: ListBytes * 5 / 2);
        AskTwice(cache, State, 1, 2, 3);

        cache.Bytes.Should().BeCloseTo(2 * ListBytes, 10);
        MeasureAllocation(cache, workerId: 1).Should().BeLessThan(1_000);
        MeasureAllocation(cache, workerId: 3).Should().BeGreaterThan(ListBytes);
    }

    [Fact]
    public void Lists_OfWorkersThatNoLongerAsk_MakeRoom()
    {
        var cache = new AssignmentCache(maxBytes: ListBytes * 5 / 2);
        AskTwice(cache, State, 1, 2);

        AskTwice(cache, State with { ClockUnixMs = State.ClockUnixMs + 60_000 }, 2, 3);

        MeasureAllocation(cache, workerId: 2).Should().BeLessThan(1_000);
        MeasureAllocation(cache, workerId: 3).Should().BeLessThan(1_000);
    }

    [Fact]
    public void ChangedList_ReplacesTheCachedOne()
    {
        var cache = new AssignmentCache();
        AskTwice(cache, State, 1);

        var emptied = State.Workers[1] with { Shards = [], AssignmentsRevision = State.Revision + 1 };

        cache.GetAssignmentsJson(State, emptied).Should().Be("[]");
        cache.Bytes.Should().Be(0);
    }

    private static void AskTwice(AssignmentCache cache, PlacementSnapshot state, params ulong[] workerIds)
    {
        foreach (var id in workerIds.Concat(workerIds))
        {
            _ = cache.CreateResponse(state, state.Workers[id]);
        }
    }

    private static long MeasureAllocation(AssignmentCache cache, ulong workerId)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        _ = cache.CreateResponse(State, State.Workers[workerId]);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
