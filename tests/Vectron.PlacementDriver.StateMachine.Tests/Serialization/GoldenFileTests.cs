using System.Buffers;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

public sealed class GoldenFileTests
{
    private static readonly string[] CommandsOfTheFirstRelease =
    [
        "AbandonRestore", "AddRestorePart", "BeginRestore", "CreateCollection", "DeclareDiskLost",
        "DeclareRestore", "DeleteCollection", "DrainWorker", "FinishRestore", "ForgetWorkers", "ImportCluster",
        "InitializeCluster", "LeaveFreeze", "MarkRerankersSilent", "MarkWorkersDown", "MarkWorkersUnhealthy",
        "PauseScheduling", "PreferLeaders", "RecordHeartbeat", "RecordRerankerHeartbeat", "RegisterPeer",
        "RegisterReranker", "RegisterWorker", "RemoveWorker", "ReplaceUnledShards", "ResumeScheduling",
        "ReviewMoves", "ReviewReshapes", "SetCollectionPlacement", "SetWorkerMaintenance", "StartMoves",
        "StartReshapes", "UndrainWorker", "UpdateSettings",
    ];

    public static TheoryData<string> Commands => new(SampleCommands.ByName.Keys);

    [Theory]
    [MemberData(nameof(Commands))]
    public void Write_LogEntryOfEachCommand_GivesGoldenBytes(string name) =>
        GoldenFile.ShouldEqual(GetFileName(name), WriteBatch(CreateBatch(name)));

    [Theory]
    [MemberData(nameof(Commands))]
    public void Read_GoldenLogEntry_GivesTheCommand(string name) =>
        CommandBatchCodec.Read(new ReadOnlySequence<byte>(GoldenFile.Read(GetFileName(name))))
            .Should().BeEquivalentTo(CreateBatch(name), options => options.RespectingRuntimeTypes());

    [Fact]
    public void Commands_AddedAfterTheFirstRelease_DeclareTheirFeatureLevel() =>
        SampleCommands.ByName.Where(command => command.Value.GetRequiredFeatureLevel() == FeatureLevels.First).Select(command => command.Key)
            .Should().BeSubsetOf(CommandsOfTheFirstRelease, "nodes of the first release stop when they read an unknown command");

    [Fact]
    public void WriteProposals_Sample_GivesGoldenBytes()
    {
        var output = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteProposals(CreateBatch("CreateCollection").Proposals, FeatureLevels.First, output);
        GoldenFile.ShouldEqual("proposals-v1.json", output.WrittenSpan.ToArray());
    }

    [Fact]
    public void WriteOutcomes_Sample_GivesGoldenBytes()
    {
        var output = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteOutcomes(
            [CommandOutcome.Accepted(7), .. Enum.GetValues<RejectionReason>().Select(reason => CommandOutcome.Rejected(reason, "why"))],
            FeatureLevels.First,
            output);
        GoldenFile.ShouldEqual("outcomes-v1.json", output.WrittenSpan.ToArray());
    }

    [Fact]
    public void Write_Snapshot_GivesGoldenBytes() =>
        GoldenFile.ShouldEqual("snapshot-v1.jsonl", SampleSnapshot.Serialize(SampleSnapshot.FullyPopulated));

    [Fact]
    public void Read_GoldenSnapshot_GivesTheState()
    {
        var golden = GoldenFile.Read("snapshot-v1.jsonl");

        var state = SnapshotCodec.Read(new MemoryStream(golden));

        state.Should().BeEquivalentTo(SampleSnapshot.FullyPopulated);
        SampleSnapshot.Serialize(state).Should().Equal(golden);
    }

    [Fact]
    public void Write_SnapshotAtLevel2_GivesGoldenBytes() =>
        GoldenFile.ShouldEqual("snapshot-v2.jsonl", SampleSnapshot.Serialize(SampleSnapshot.WithCodedMessages));

    [Fact]
    public void Read_GoldenSnapshotAtLevel2_GivesTheState()
    {
        var golden = GoldenFile.Read("snapshot-v2.jsonl");

        var state = SnapshotCodec.Read(new MemoryStream(golden));

        state.FeatureLevel.Should().Be(2);
        state.History.Entries.Select(entry => entry.Text.ToString()).Should().Equal(
            SampleSnapshot.WithCodedMessages.History.Entries.Select(entry => entry.Text.ToString()));
        SampleSnapshot.Serialize(state).Should().Equal(golden);
    }

    [Fact]
    public void Write_SnapshotAtLevel2ForALevel1Reader_UsesFormat1AndStoresMessagesAsText()
    {
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(SampleSnapshot.WithCodedMessages, bytes, maxFeatureLevel: 1);
        bytes.Position = 0;

        var read = SnapshotCodec.Read(bytes, maxFeatureLevel: 1);

        read.FeatureLevel.Should().Be(1);
        read.History.Entries.Should().OnlyContain(entry => entry.Text.Code == null);
        read.History.Entries.Select(entry => entry.Text.ToString()).Should().Equal(
            SampleSnapshot.WithCodedMessages.History.Entries.Select(entry => entry.Text.ToFeatureLevel(1).ToString()));
        read.Shards.Should().HaveSameCount(SampleSnapshot.WithCodedMessages.Shards);
    }

    [Fact]
    public void Write_CreateCollectionWithOptions_GivesGoldenBytesAndRoundTrips()
    {
        var options = new CollectionOptions(64, 5, new CollectionPlacement(["gpu"], ["a"], ["b"]), DeleteProtected: true, Forced: false);
        var batch = new CommandBatch(1, [new Proposal(Guid.Empty, new CreateCollection("docs", 8, Distance.Dot) { Options = options })]);

        GoldenFile.ShouldEqual("batch-v3-CreateCollection.json", WriteBatch(batch));
        CommandBatchCodec.Read(new ReadOnlySequence<byte>(WriteBatch(batch))).Proposals.Should().Equal(batch.Proposals);
    }

    [Fact]
    public void Write_SnapshotAtLevel3_GivesGoldenBytes() =>
        GoldenFile.ShouldEqual("snapshot-v3.jsonl", SampleSnapshot.Serialize(SampleSnapshot.WithLevel3Features));

    [Fact]
    public void Read_GoldenSnapshotAtLevel3_GivesTheState()
    {
        var golden = GoldenFile.Read("snapshot-v3.jsonl");

        var state = SnapshotCodec.Read(new MemoryStream(golden));

        state.Collections["kept"].Should().BeEquivalentTo(new { ChosenShards = 1, IsDeleteProtected = true });
        state.Shards[1].MarkedCopies!.Value.Should().Equal(3UL);
        state.Workers.Values.Select(worker => worker.IsBasic).Should().Equal(false, false, false, true);
        SampleSnapshot.Serialize(state).Should().Equal(golden);
    }

    [Fact]
    public void Write_SnapshotAtLevel3ForALevel2Reader_OmitsLevel3MembersAndMessageCodes()
    {
        using var bytes = new MemoryStream();

        SnapshotCodec.Write(SampleSnapshot.WithLevel3Features, bytes, maxFeatureLevel: 2);

        Encoding.UTF8.GetString(bytes.ToArray()).Should()
            .NotContainAny("markedCopies", "protocol", "unheardSinceMaintenance", "reserveSpareWorker", "chosenShards", "deleteProtected", "copiesMarked", "cannotDrainBecause")
            .And.ContainAll("a scrub found that worker 3 lacks vectors", "workerRegistered");
    }

    // The first release rejects unknown JSON members, but it may have to restore a backup from a later release. Newer
    // members therefore need [SinceLevel], so that they are left out of a backup written at feature level 1.
    // The v1 golden snapshot contains every member that the first release knows.
    [Fact]
    public void SnapshotMembers_AddedAfterTheFirstRelease_DeclareTheirFeatureLevel()
    {
        var firstReleaseSnapshot = Encoding.UTF8.GetString(GoldenFile.Read("snapshot-v1.jsonl"));
        var (types, membersWithoutSinceLevel) = (new Queue<Type>([typeof(SnapshotLine)]), new List<string>());
        for (var seen = new HashSet<Type>(); types.TryDequeue(out var type);)
        {
            if (!seen.Add(type) || DomainJson.Default.GetTypeInfo(type) is not { } info)
            {
                continue;
            }

            types.Enqueue(info.ElementType ?? Nullable.GetUnderlyingType(type) ?? type);
            foreach (var member in info.Properties.Where(member => member.Get is not null
                && member.AttributeProvider?.IsDefined(typeof(SinceLevelAttribute), inherit: false) != true))
            {
                types.Enqueue(member.PropertyType);
                if (!firstReleaseSnapshot.Contains($"\"{member.Name}\":", StringComparison.Ordinal))
                {
                    membersWithoutSinceLevel.Add($"{type.Name}.{member.Name}");
                }
            }
        }

        membersWithoutSinceLevel.Should().BeEmpty();
    }

    // Each command is written in the format of the feature level that introduced it.
    private static string GetFileName(string name) => $"batch-v{SampleCommands.ByName[name].GetRequiredFeatureLevel()}-{name}.json";

    private static CommandBatch CreateBatch(string name) => new(
        1_795_424_869_123,
        [
            new Proposal(
                Guid.Parse("00112233-4455-6677-8899-aabbccddeeff"),
                SampleCommands.ByName[name],
                new IdempotencyKey("retry-1", new string('a', 64))),
            new Proposal(Guid.Parse("ffeeddcc-bbaa-9988-7766-554433221100"), SampleCommands.ByName[name]),
        ]);

    private static byte[] WriteBatch(CommandBatch batch)
    {
        var output = new ArrayBufferWriter<byte>();
        CommandBatchCodec.Write(batch, FeatureLevels.First, output);
        return output.WrittenSpan.ToArray();
    }
}
