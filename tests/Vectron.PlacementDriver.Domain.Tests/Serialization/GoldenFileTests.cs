using System.Buffers;
using System.Text;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Tests.Serialization;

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
        GoldenFile.ShouldEqual(FileOf(name), WriteBatch(Batch(name)));

    [Theory]
    [MemberData(nameof(Commands))]
    public void Read_GoldenLogEntry_GivesTheCommand(string name) =>
        CommandBatchCodec.Read(new ReadOnlySequence<byte>(GoldenFile.Read(FileOf(name))))
            .Should().BeEquivalentTo(Batch(name), options => options.RespectingRuntimeTypes());

    [Fact]
    public void Commands_AddedAfterTheFirstRelease_DeclareTheirFeatureLevel() =>
        SampleCommands.ByName.Where(command => command.Value.SinceFeatureLevel() == FeatureLevels.First).Select(command => command.Key)
            .Should().BeSubsetOf(CommandsOfTheFirstRelease, "nodes of that release stop at a command that they do not know");

    [Fact]
    public void WriteProposals_Sample_GivesGoldenBytes()
    {
        var output = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteProposals(Batch("CreateCollection").Proposals, FeatureLevels.First, output);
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
        GoldenFile.ShouldEqual("snapshot-v1.jsonl", SampleSnapshot.Write(SampleSnapshot.Whole));

    [Fact]
    public void Read_GoldenSnapshot_GivesTheState()
    {
        var golden = GoldenFile.Read("snapshot-v1.jsonl");

        var state = SnapshotCodec.Read(new MemoryStream(golden));

        state.Should().BeEquivalentTo(SampleSnapshot.Whole);
        SampleSnapshot.Write(state).Should().Equal(golden);
    }

    [Fact]
    public void Write_SnapshotAtLevel2_GivesGoldenBytes() =>
        GoldenFile.ShouldEqual("snapshot-v2.jsonl", SampleSnapshot.Write(SampleSnapshot.WithCodedMessages));

    [Fact]
    public void Read_GoldenSnapshotAtLevel2_GivesTheState()
    {
        var golden = GoldenFile.Read("snapshot-v2.jsonl");

        var state = SnapshotCodec.Read(new MemoryStream(golden));

        state.FeatureLevel.Should().Be(2);
        state.History.Entries.Select(entry => entry.Text.ToString()).Should().Equal(
            SampleSnapshot.WithCodedMessages.History.Entries.Select(entry => entry.Text.ToString()));
        SampleSnapshot.Write(state).Should().Equal(golden);
    }

    [Fact]
    public void Write_SnapshotAtLevel2ForALevel1Reader_UsesFormat1AndTheSameText()
    {
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(SampleSnapshot.WithCodedMessages, bytes, newestLevel: 1);
        bytes.Position = 0;

        var read = SnapshotCodec.Read(bytes, newestLevel: 1);

        read.FeatureLevel.Should().Be(1);
        read.History.Entries.Should().OnlyContain(entry => entry.Text.Code == null);
        read.History.Entries.Select(entry => entry.Text.ToString()).Should().Equal(
            SampleSnapshot.WithCodedMessages.History.Entries.Select(entry => entry.Text.At(1).ToString()));
        read.Shards.Should().HaveSameCount(SampleSnapshot.WithCodedMessages.Shards);
    }

    [Fact]
    public void WriteAndRead_CreationWithOptions_GiveGoldenBytesAndTheCommand()
    {
        var options = new CollectionOptions(64, 5, new CollectionPlacement(["gpu"], ["a"], ["b"]), DeleteProtected: true, Forced: false);
        var batch = new CommandBatch(1, [new Proposal(Guid.Empty, new CreateCollection("docs", 8, Distance.Dot) { Options = options })]);

        GoldenFile.ShouldEqual("batch-v3-CreateCollection.json", WriteBatch(batch));
        CommandBatchCodec.Read(new ReadOnlySequence<byte>(WriteBatch(batch))).Proposals.Should().Equal(batch.Proposals);
    }

    [Fact]
    public void Write_SnapshotAtLevel3_GivesGoldenBytes() =>
        GoldenFile.ShouldEqual("snapshot-v3.jsonl", SampleSnapshot.Write(SampleSnapshot.WithMarks));

    [Fact]
    public void Read_GoldenSnapshotAtLevel3_GivesTheState()
    {
        var golden = GoldenFile.Read("snapshot-v3.jsonl");

        var state = SnapshotCodec.Read(new MemoryStream(golden));

        state.Collections["kept"].Should().BeEquivalentTo(new { ChosenShards = 1, IsDeleteProtected = true });
        state.Shards[1].MarkedCopies!.Value.Should().Equal(3UL);
        state.Workers.Values.Select(worker => worker.IsBasic).Should().Equal(false, false, false, true);
        SampleSnapshot.Write(state).Should().Equal(golden);
    }

    [Fact]
    public void Write_SnapshotAtLevel3ForAReaderOfLevel2_HasNoLaterMembersOrCodes()
    {
        using var bytes = new MemoryStream();

        SnapshotCodec.Write(SampleSnapshot.WithMarks, bytes, newestLevel: 2);

        Encoding.UTF8.GetString(bytes.ToArray()).Should()
            .NotContainAny("markedCopies", "protocol", "unheardSinceMaintenance", "reserveSpareWorker", "chosenShards", "deleteProtected", "copiesMarked", "cannotDrainBecause")
            .And.ContainAll("a scrub found that worker 3 lacks vectors", "workerRegistered");
    }

    // The first release rejects unknown members, and a backup may be restored into that release. The release's golden
    // snapshot contains every member that the release knows.
    [Fact]
    public void Members_AddedLater_AreOmittedFromSnapshotsForTheFirstRelease()
    {
        var known = Encoding.UTF8.GetString(GoldenFile.Read("snapshot-v1.jsonl"));
        var (types, unmarked) = (new Queue<Type>([typeof(SnapshotLine)]), new List<string>());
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
                if (!known.Contains($"\"{member.Name}\":", StringComparison.Ordinal))
                {
                    unmarked.Add($"{type.Name}.{member.Name}");
                }
            }
        }

        unmarked.Should().BeEmpty();
    }

    // Each command is written in the format of the feature level that introduced it.
    private static string FileOf(string name) => $"batch-v{SampleCommands.ByName[name].SinceFeatureLevel()}-{name}.json";

    private static CommandBatch Batch(string name) => new(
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
