using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 21, with the counts of change 20. One worker begins to split a shard in two, which is called off after the
/// seal, and is killed. It then splits that shard in four, and is killed while it copies, after the seal, and after the
/// routes have changed.
/// </summary>
internal sealed class SplitRecipe(WorkerLab lab, LabWorker worker, Judge judge)
{
    private const int Change = 21;
    private const ulong Origin = SplitList.OriginId;
    private const int Size = 40;

    // A gateway streams an upsert from this size on.
    private const int LargeUpsertSize = 500;

    // A worker hands a list over only when it has applied the one before, and sends no heartbeat until then.
    private const int HeartbeatsForList = 3;

    // This is half a minute for a worker that hurries.
    private const int HeartbeatsForReport = 30;

    private static readonly TimeSpan MinHoldTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AcceptedWriteLimit = TimeSpan.FromSeconds(30);

    private readonly SplitList list = new(worker.Record);
    private readonly SplitContents contents = new(worker);
    private readonly TaskCompletionSource<Point[]> lateChunk = new();
    private readonly List<HeldCall> calls = [];

    private RacingWrites? racingWrites;

    // Begins each symptom.
    private string phase = "before a split";

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var recipe = new SplitRecipe(lab, lab.AddWorker(), judge);
        await recipe.FoundOriginAsync();
        judge.BlameCrashesOn(Change);
        foreach (var step in recipe.GetSteps().TakeWhile(_ => !judge.HasFailed(Change)))
        {
            await step();
        }
    }

    private Func<Task>[] GetSteps() =>
    [
        // The split that is called off.
        ExpectCountsAsync,
        () => BeginAsync(parts: 2), ExpectEachVectorOnceAsync, OpenLargeUpsertAsync,
        SealBesideWritesAsync, CallWithBothEpochsAsync,
        CallOffAsync, RetryWriteAsync, KillAfterCallOffAsync, ExpectEachVectorOnceAsync,

        // The split that succeeds.
        () => BeginAsync(parts: 4), KillDuringCopyAsync, () => ChangeOriginAsync(deleted: 3, updated: 4, added: 101),
        SealAsync, ExpectExactCopiesAsync, ExpectCountsAsync,
        KillAfterSealAsync, ResumeSealAsync, ExpectEachVectorOnceAsync, WriteToSuccessorAsync,
        ChangeRoutesAsync, ExpectEachVectorOnceAsync, ExpectExactCopiesAsync,
        KillAfterRoutesAsync, ExpectEachVectorOnceAsync,
        DropOriginAsync, ExpectExactCopiesAsync, ExpectCountsAsync, ExpectEachVectorOnceAsync,
    ];

    private async Task FoundOriginAsync()
    {
        list.Found();
        await worker.StartAsync();
        await worker.WaitUntilReadyAsync();
        list.EndBootstrap();
        await worker.WriteAllAsync(Origin, Enumerable.Range(0, Size).Select(contents.Put));
        var fault = await contents.FindSearchFaultAsync(list.Origin.Collection);
        Judge.Control(fault is null, "a search by name sees each vector of a single shard once");
    }

    private async Task BeginAsync(int parts)
    {
        phase = "during the copy";
        list.Begin(parts);
        await ExpectFollowingAsync();
        list.EndBootstrap();
    }

    // The stream's first chunk comes before the seal, so a worker that looks only once lets the second pass.
    private async Task OpenLargeUpsertAsync()
    {
        var point = contents.Put(Size);
        var earlyChunk = Task.FromResult<Point[]>([point]);
        calls.Add(worker.StartLargeUpsert(Origin, list.Origin.Epoch, earlyChunk, lateChunk.Task));
        await lab.WaitUntilAsync(
            "the first chunk of a large upsert is stored",
            async () => await worker.GetAsync(Origin, point.Id) is not null);
    }

    private Task SealBesideWritesAsync()
    {
        racingWrites = new RacingWrites(worker, list.Origin.Epoch);
        return SealAsync();
    }

    private Task SealAsync()
    {
        phase = "after the seal";
        list.Seal();
        return ExpectSealedEpochAsync();
    }

    // Gateways keep the old epoch until the origin's leader has reported the new one.
    private Task CallWithBothEpochsAsync()
    {
        calls.AddRange(worker.StartCalls(Origin, list.Origin.Epoch, Points.At(0)));
        calls.AddRange(worker.StartCalls(Origin, list.Origin.Epoch - 1, Points.At(0)));
        lateChunk.SetResult([.. Points.Line(0, LargeUpsertSize)]);
        return ExpectHeldAsync();
    }

    private Task CallOffAsync()
    {
        phase = "after a split is called off";
        list.CallOff();
        return ExpectReleasedAsync();
    }

    // A gateway tries only once more.
    private async Task RetryWriteAsync()
    {
        var isWritten = await worker.TryWriteAllAsync(Origin, [contents.Put(0)], AcceptedWriteLimit);
        Expect(isWritten, "the origin takes no write");
    }

    // The store says that the seal is lifted, and the replay begins before it.
    private async Task KillAfterCallOffAsync()
    {
        Expect(!await racingWrites!.IsRefusedWriteStoredAsync(), "the origin has a write that it refused");
        phase = "after a split is called off, and a kill";
        await RestartAsync();
        Expect(!await racingWrites.IsRefusedWriteStoredAsync(), "the replay applies a write that the seal had refused");
        await racingWrites.DeleteAsync();
    }

    // The successors already have these vectors, and a queue of the changes would not survive the kill.
    private async Task KillDuringCopyAsync()
    {
        await ChangeOriginAsync(deleted: 1, updated: 2, added: 100);
        phase = "after a kill during the copy";
        await RestartAsync();
        await ExpectFollowingAsync();
    }

    private async Task ChangeOriginAsync(int deleted, int updated, int added)
    {
        await worker.DeleteAsync(Origin, contents.Delete(deleted));
        await worker.WriteAllAsync(Origin, [contents.Put(updated), contents.Put(added)]);
    }

    // The worker now is like a member whose list is late: the epochs match, and only its store knows of the seal.
    private async Task KillAfterSealAsync()
    {
        phase = "after a kill, with a list from before the seal";
        await RestartAsync(whileStopped: list.WithholdSeal);
        Point[] chunk = [.. Points.Line(0, LargeUpsertSize)];
        calls.AddRange(worker.StartCalls(Origin, list.Origin.Epoch, Points.At(0)));
        calls.Add(worker.StartLargeUpsert(Origin, list.Origin.Epoch, Task.FromResult(chunk)));
        await ExpectHeldAsync();
    }

    private async Task ResumeSealAsync()
    {
        phase = "after a kill of a sealed origin";
        list.Seal();
        await WaitUntilListIsAppliedAsync();
        await ExpectSealedEpochAsync();
    }

    // A gateway can have the new routes before this worker has its new list. No later pass may undo its write.
    private async Task WriteToSuccessorAsync()
    {
        var point = contents.Put(5);
        var owner = list.Successors.Single(shard => shard.Range!.Value.Contains(KeyHash.Of(point.Id)));
        var isWritten = await worker.TryWriteAllAsync(owner.Id, [point], AcceptedWriteLimit);
        Expect(isWritten, "a successor that has reported sealed_epoch takes no write");
        await ExpectHeldAsync();
    }

    private Task ChangeRoutesAsync()
    {
        phase = "after the routes have changed";
        list.ChangeRoutes();
        return ExpectReleasedAsync();
    }

    private Task KillAfterRoutesAsync()
    {
        phase = "after a kill with the new routes";
        return RestartAsync();
    }

    private Task DropOriginAsync()
    {
        phase = "after the origin is dropped";
        list.DropOrigin();
        return ExpectReportAsync(heartbeat => !heartbeat.RunningShards.Contains(Origin), "it still runs");
    }

    // Searches show that a shard serves, because a sealed one holds gets. A retiring one need not serve at all.
    private async Task RestartAsync(Action? whileStopped = null)
    {
        await worker.KillAsync();
        whileStopped?.Invoke();
        await worker.StartAsync();
        await WaitUntilListIsAppliedAsync();
        foreach (var shard in worker.Record.Shards.Values.Where(shard => !shard.IsRetiring))
        {
            await worker.SearchAsync(shard.Id, Points.Origin);
        }
    }

    private async Task WaitUntilListIsAppliedAsync() => await worker.FindHeartbeatAsync(HeartbeatsForList, _ => false);

    private async Task ExpectHeldAsync()
    {
        await Task.Delay(MinHoldTime, lab.Closing);
        await WaitUntilListIsAppliedAsync();
        var ended = calls.Find(call => call.Code == StatusCode.OK) ?? calls.Find(call => call.Code is not null);
        Expect(ended is null, $"{ended?.Kind} is not held, and ends with {ended?.Code}");
    }

    // Only this status makes a gateway ask for the routes, and try again.
    private async Task ExpectReleasedAsync()
    {
        await worker.FindHeartbeatAsync(HeartbeatsForReport, _ => calls.TrueForAll(call => call.Code is not null));
        var wrong = calls.Find(call => call.Code != StatusCode.FailedPrecondition);
        Expect(wrong is null, wrong?.Code is { } code
            ? $"{wrong.Kind} that was held ends with {code}, not with FailedPrecondition"
            : $"{wrong?.Kind} is still held");
        calls.Clear();
    }

    private Task ExpectFollowingAsync() =>
        ExpectOfAllSuccessorsAsync(report => report.Following, "a successor does not report following");

    private Task ExpectSealedEpochAsync() => ExpectOfAllSuccessorsAsync(
        report => report.SealedEpoch == list.Origin.Epoch, "a successor does not report the origin's sealed_epoch");

    private Task ExpectOfAllSuccessorsAsync(Func<ShardOriginInfo, bool> matches, string symptom) => ExpectReportAsync(
        heartbeat => list.Successors.All(shard => heartbeat.ShardOrigins.Any(
            report => report.ShardId == shard.Id && report.OriginId == Origin && matches(report))),
        symptom);

    private Task ExpectCountsAsync() => ExpectReportAsync(
        heartbeat => contents.AreCounted(heartbeat, worker.Record.Shards.Values),
        "shard_metrics lacks a shard's true number of vectors");

    private async Task ExpectReportAsync(Func<HeartbeatRequest, bool> matches, string symptom) =>
        Expect(await worker.FindHeartbeatAsync(HeartbeatsForReport, matches) is not null, symptom);

    private async Task ExpectExactCopiesAsync() => ExpectNo(await contents.FindDifferenceAsync(list.Successors));

    private async Task ExpectEachVectorOnceAsync() =>
        ExpectNo(await contents.FindSearchFaultAsync(list.Successors[0].Collection));

    private void ExpectNo(string? symptom) => Expect(symptom is null, symptom ?? "");

    private void Expect(bool holds, string symptom) => judge.Expect(Change, holds, $"{phase}, {symptom}");
}
