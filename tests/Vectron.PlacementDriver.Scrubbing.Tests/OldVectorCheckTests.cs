using Vectron.PlacementDriver.Cli;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests the search for remembered vectors. Only shard 1 holds vectors.</summary>
public sealed class OldVectorCheckTests : IAsyncLifetime
{
    private readonly ScrubClock time = new();
    private LiveWorkersFixture fixture = null!;
    private ScrubFollower follower = null!;
    private string[] oldIds = [];

    private Finding? PoorIndex => HealthReport.Of(fixture.Replication.Current).Findings
        .SingleOrDefault(finding => finding.CheckName == "index-poor");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await fixture.DisposeAsync();

    [Theory]
    [InlineData("cosine", WorkerKind.Today)]
    [InlineData("dot", WorkerKind.FullSnapshots)]
    [Trait("Category", "Long")]
    public async Task AllCopiesSkipOldVectors_DoctorNamesTheSetting_AndRoutesStay(string distance, WorkerKind kind)
    {
        await StartAsync(distance: distance, kind: kind);
        Write(12);
        Skip(oldIds);

        (await VisitAsync()).Should().Contain("worker 3 has a poor index: its searches missed 8 older vectors");

        var nextStep = PoorIndex!.Advice.Split(". ")[0];
        nextStep.Should().StartWith("set VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0");
        nextStep.Contains("a restart can lose", StringComparison.Ordinal).Should().Be(kind == WorkerKind.Today);
        var route = ShardRouter.GetRoute(fixture.Replication.Current, fixture.Replication.Current.Shards[1]);
        route.Targets.Should().HaveCount(3);
        Skip([]);
        await VisitAsync();
        PoorIndex.Should().BeNull();
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(8, true)]
    [Trait("Category", "Long")]
    public async Task Index_IsPoorFromEightMisses_EvenBesideYoungerVectors(int oldCount, bool isPoor)
    {
        await StartAsync(oldCount);
        Write(8);
        await VisitAsync();
        Skip(oldIds);

        await VisitAsync();

        (PoorIndex is not null).Should().Be(isPoor);
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(5, false)]
    [Trait("Category", "Long")]
    public async Task Index_IsGoodFromFiveHitsAmongTheFirstVectors(int hitCount, bool isPoor)
    {
        await StartAsync(hitCount);
        var skippedIds = Write(8);
        await VisitAsync();
        Skip(skippedIds);

        await VisitAsync();

        (PoorIndex is not null).Should().Be(isPoor);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task DeletedOrUpdatedVectors_AreReplacedWithoutBlame(bool deletes)
    {
        await StartAsync(OldVectorCheck.VectorsPerShard);
        var replacements = Write(8);
        fixture.Docs.Delete(deletes ? oldIds : []);
        fixture.Docs.Update(deletes ? [] : oldIds);
        Skip(oldIds);
        await VisitAsync();
        PoorIndex.Should().BeNull();

        Write(1);
        Skip([.. oldIds, .. replacements]);
        await VisitAsync();

        PoorIndex.Should().NotBeNull();
    }

    [Fact]
    public async Task EqualVectors_ThatFillTheResults_AreNoMiss()
    {
        await StartAsync(oldCount: 0, distance: "euclidean");
        fixture.Docs.ValueRange = (1, 1);
        oldIds = Write(8);
        await VisitAsync();
        Write(10);
        Skip(oldIds);

        await VisitAsync();

        PoorIndex.Should().BeNull();
    }

    [Theory]
    [InlineData("repair")]
    [InlineData("delete")]
    [InlineData("delete all")]
    [Trait("Category", "Long")]
    public async Task Finding_OutlastsARestartAndAConfirmation_UntilItsVectorIsFoundOrGone(string end)
    {
        await FindPoorIndexAsync();
        RestartScrubber();

        var missedId = (await fixture.GetCopiesAsync())[0].MissedVectorId;
        oldIds.Should().Contain(missedId);
        (await VisitAsync()).Should().Contain($"worker 1 has a poor index: its searches still miss '{missedId}'");
        var confirmation = await fixture.RunAsync("worker", "confirm", "1", "--yes", "--allow-empty");
        confirmation.Errors.Should().Contain("has a poor index");
        (await fixture.RunAsync("scrub", "docs", "-o", "json")).Output.Should().Contain("missedId");
        PoorIndex.Should().NotBeNull();

        Skip(end == "repair" ? [] : oldIds);
        fixture.Docs.Delete(end == "delete" ? [missedId] : []);
        fixture.Docs.Delete(end == "delete all" ? fixture.Docs.VectorIds : []);
        await VisitAsync();
        PoorIndex.Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task MissedVector_ThatIsDeleted_IsReplacedFromTheMemory()
    {
        await FindPoorIndexAsync(oldCount: 9);
        var deletedId = (await fixture.GetCopiesAsync())[0].MissedVectorId;
        fixture.Docs.Delete(deletedId);

        await VisitAsync();

        oldIds.Except([deletedId]).Should().Contain((await fixture.GetCopiesAsync())[0].MissedVectorId);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task MissedVector_OfACopyThatDoesNotAnswer_IsNotGone()
    {
        await FindPoorIndexAsync();
        var listed = await fixture.GetShardsAsync();
        Skip([]);
        await fixture.Workers[0].StopAsync();

        await fixture.ScrubListedAsync(listed);

        (await fixture.GetCopiesAsync()).Where(copy => copy.PoorIndex).Select(copy => copy.WorkerId).Should().Equal(1);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(120, false)]
    [Trait("Category", "Long")]
    public async Task MissedVector_AmongEqualOnes_CountsWhileASearchHasRoomForIt(int equalCount, bool isPoor)
    {
        await StartAsync(oldCount: 0, distance: "euclidean");
        fixture.Docs.ValueRange = (1, 1);
        oldIds = Write(8);
        await VisitAsync();
        Write(1);
        Skip(oldIds);
        await VisitAsync();
        RestartScrubber();
        Write(equalCount);

        await VisitAsync();

        (PoorIndex is not null).Should().Be(isPoor);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task MissedVector_ThatASoundIndexMissesForOneQuery_KeepsNoFinding()
    {
        fixture = await LiveWorkersFixture.StartInProcessAsync();
        await RecordMissAsync(await FindUnluckyIdAsync(Write(200)));
        PoorIndex.Should().NotBeNull();

        await fixture.ScrubListedAsync(await fixture.GetShardsAsync());

        PoorIndex.Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task SearchesThatFindNothing_AreAPoorIndex_IfARememberedVectorIsStored()
    {
        await StartAsync();
        await fixture.ReportWritesAsync();
        Skip(oldIds);

        await VisitAsync();

        PoorIndex.Should().NotBeNull();
    }

    [Theory]
    [InlineData(256, true)]
    [InlineData(257, false)]
    [InlineData(0, false)]
    public async Task MissedId_IsStoredAsItIs_IfItsLengthAllows(int length, bool isStored)
    {
        fixture = await LiveWorkersFixture.StartInProcessAsync();
        var id = "\n\u001b'{0}é".PadRight(length)[..length];

        await RecordMissAsync(id);

        var copy = (await fixture.GetCopiesAsync()).First(copy => copy.WorkerId == 1);
        (copy.PoorIndex, copy.MissedVectorId).Should().Be((true, isStored ? id : ""));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Memory_WithoutAStoredId_OutlastsAnOutageAndAScrubByHand()
    {
        await StartAsync();
        SetIsolated(true);
        (await VisitAsync()).Should().Contain("was not checked");
        SetIsolated(false);
        await fixture.Workers.SendHeartbeatsAsync();
        Write(1);
        Skip(oldIds);
        await VisitAsync();
        PoorIndex.Should().NotBeNull();

        await ScrubWithoutStoredIdAsync();

        await VisitAsync();
        PoorIndex.Should().NotBeNull();

        void SetIsolated(bool value) => fixture.Workers.All.ToList().ForEach(worker => worker.SetIsolated(value));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ErasedFinding_ReturnsAfterAMinute_AndTheRevisitsEndWithTheFault()
    {
        await EraseFindingAsync();
        await FollowScheduleAsync();
        PoorIndex.Should().BeNull("the shard is not due, and its last visit was less than a minute ago");

        await FollowScheduleAsync(after: Revisits.Interval);
        PoorIndex.Should().NotBeNull();

        var callCount = fixture.Workers.All.Sum(worker => worker.CallCount);
        await FollowScheduleAsync(after: Revisits.Interval);
        fixture.Workers.All.Sum(worker => worker.CallCount).Should().Be(callCount, "the driver has the finding");

        Skip([]);
        await fixture.ScrubListedAsync(await fixture.GetShardsAsync());
        await FollowScheduleAsync(after: Revisits.Interval);
        PoorIndex.Should().BeNull();

        Skip(oldIds);
        await FollowScheduleAsync(after: Revisits.Interval);
        PoorIndex.Should().BeNull("a shard without the finding waits until it is due");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Revisits_OfADeletedCollection_DoNotStopTheScrubber()
    {
        await EraseFindingAsync();
        (await fixture.RunAsync("collections", "delete", "docs", "--yes")).ExitCode.Should().Be(0);

        (await FollowScheduleAsync(after: Revisits.Interval)).Should().NotContain("shard 1");
    }

    [Theory]
    [InlineData(true, "*changed during the scrub. 'vectron-pd history' says how")]
    [InlineData(false, "*the last scrub found a poor index*VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0*")]
    [Trait("Category", "Long")]
    public async Task Confirmation_ThatARestoredFindingStops_LeadsToTheSetting(bool beginsEarlier, string reason)
    {
        await EraseFindingAsync();
        var earlierRequest = await CreateConfirmationAsync();
        await FollowScheduleAsync(after: Revisits.Interval);
        var request = beginsEarlier ? earlierRequest : await CreateConfirmationAsync();

        var confirm = () => fixture.Client.Admin.ConfirmCopiesAsync(request, call: null, CancellationToken.None);

        await confirm.Should().ThrowAsync<PlacementDriverException>().WithMessage(reason);
        fixture.Replication.Current.History.Entries.Last(entry => entry.WorkerId == 3).Text.ToString()
            .Should().Contain("VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0");

        async Task<ConfirmCopiesRequest> CreateConfirmationAsync()
        {
            var listing = await CopyListing.ReadAsync(fixture.Client.Admin, new() { WorkerId = "3" }, default);
            return new CopyConfirmation(workerId: 3, listing).CreateRequest();
        }
    }

    private async Task RecordMissAsync(string id)
    {
        var scrubbed = new ScrubbedShard
        {
            ShardId = 1,
            Epoch = fixture.Replication.Current.Shards[1].Epoch,
            CheckedWorkerIds = { 1 },
            PoorIndexWorkerIds = { 1 },
            MissedVectors = { new MissedVector { WorkerId = 1, VectorId = id } },
        };
        await fixture.Client.Admin.RecordScrubAsync(new() { Shards = { scrubbed } }, call: null, default);
    }

    // Returns a vector that worker 1 does not find when that vector itself is the query.
    private async Task<string> FindUnluckyIdAsync(string[] ids)
    {
        var shard = (await fixture.GetShardsAsync())[0];
        var copy = shard.Copies.Single(copy => copy.WorkerId == 1);
        using var gate = new SearchGate(time, CancellationToken.None);
        using var connection = new WorkerConnection(copy.GrpcAddress, gate, LiveWorkersFixture.QuickScrub, time);
        var probe = new CopyProbe(shard, copy, connection);
        foreach (var id in ids)
        {
            var vector = await probe.GetAsync(id, CancellationToken.None);
            if (!(await probe.SearchAsync(vector!.Vector_, k: 10, CancellationToken.None)).Contains(id))
            {
                return id;
            }
        }

        throw new InvalidOperationException("the simulated index found every vector");
    }

    // A scrub by hand erases only a finding that has no missed id.
    private async Task EraseFindingAsync()
    {
        await FindPoorIndexAsync();
        await ScrubWithoutStoredIdAsync();
    }

    // The driver stores no id that is too long, and has none for a finding that 2.0.0 recorded.
    private async Task ScrubWithoutStoredIdAsync()
    {
        var state = fixture.Replication.Current;
        var shards = state.Shards.SetItem(1, state.Shards[1] with { MissedVectors = null });
        fixture.Replication.Restore(state with { Shards = shards });
        await fixture.ScrubListedAsync(await fixture.GetShardsAsync());
        PoorIndex.Should().BeNull();
    }

    private async Task FindPoorIndexAsync(int oldCount = 8)
    {
        await StartAsync(oldCount);
        Write(1);
        await fixture.ReportWritesAsync();
        Skip(oldIds);
        await VisitAsync();
        PoorIndex.Should().NotBeNull();
    }

    private void RestartScrubber() => follower = new ScrubFollower(
        fixture.Client, LiveWorkersFixture.QuickScrub, new ScrubLog(asJson: false, time), time);

    private Task<string> FollowScheduleAsync(TimeSpan after = default)
    {
        time.Skip(after);
        return VisitAsync(collection: null);
    }

    private async Task StartAsync(int oldCount = 8, string distance = "cosine", WorkerKind kind = WorkerKind.Today)
    {
        fixture = await LiveWorkersFixture.StartInProcessAsync(distance, kind: kind);
        RestartScrubber();
        oldIds = Write(oldCount);
        await VisitAsync();
    }

    private string[] Write(int count)
    {
        var ids = new List<string>();
        while (ids.Count < count)
        {
            var written = fixture.Docs.Write(1);
            ids.AddRange(written.Where(id => fixture.Docs.GetShardId(id) == 1));
            fixture.Docs.Delete(written.Except(ids));
        }

        return [.. ids];
    }

    private void Skip(string[] ids) => fixture.Workers.All.ToList().ForEach(worker => worker.SkipInSearches(ids));

    private async Task<string> VisitAsync(string? collection = "docs")
    {
        var run = await InProcessCli.CaptureAsync(async () =>
        {
            await follower.RunRoundAsync(collection, CancellationToken.None);
            return ExitCode.Done;
        });
        return run.Output;
    }
}
